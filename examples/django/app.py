import contextlib

import django
from django.conf import settings
from django.core.cache import caches
from django.core.management import execute_from_command_line
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import path
from django.utils.html import format_html, format_html_join
from django.views.decorators.http import require_POST

# Sessions in Holdfast
import redis

SESSION_ENGINE = "django.contrib.sessions.backends.cache"
SESSION_CACHE_ALIAS = "sessions"
CACHES = {
    "default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"},  # everything except sessions
    "sessions": {
        "BACKEND": "django.core.cache.backends.redis.RedisCache",
        "LOCATION": "redis://127.0.0.1:6379",
        "OPTIONS": {  # a page waits while Holdfast restarts; otherwise Django logs the user out
            "socket_timeout": 160,
            "retry": redis.retry.Retry(redis.backoff.ConstantBackoff(0.2), 100),
            "retry_on_error": [OSError, redis.ConnectionError],
        },
    }
}

# The application
if django.VERSION < (4,):  # has no RedisCache; install django-redis
    CACHES["sessions"]["BACKEND"] = "django_redis.cache.RedisCache"
    CACHES["sessions"]["OPTIONS"] = {"CONNECTION_POOL_KWARGS": CACHES["sessions"]["OPTIONS"]}

settings.configure(
    SESSION_ENGINE=SESSION_ENGINE,
    SESSION_CACHE_ALIAS=SESSION_CACHE_ALIAS,
    CACHES=CACHES,
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1", "localhost"],
    SECRET_KEY="change me",
)


def index(request):
    if "user" not in request.session:
        return HttpResponse('<form method="post" action="/login"><input name="user" required><button>Log in</button></form>')
    return HttpResponse(format_html(
        """<p>Hello, {user}. Items in your cart: {items}.</p>
        <form method="post" action="/add"><button>Add an item</button></form>
        <form method="post" action="/logout"><button>Log out</button></form>
        <a href="/devices">Your devices</a>""",
        **request.session))


@require_POST
def login(request):
    request.session.cycle_key()  # a new id: somebody else may know the old one
    request.session.update({"user": request.POST["user"], "items": 0})
    request.session.save()
    label_device(request)
    return redirect("/")


@require_POST
def add(request):
    request.session["items"] += 1
    return redirect("/")


@require_POST
def logout(request):
    request.session.flush()
    return redirect("/")


# Your devices. Start Holdfast with --user-attribute user.
holdfast = redis.Redis.from_url(CACHES["sessions"]["LOCATION"], decode_responses=True)


def key_of(request):
    return caches["sessions"].make_key(request.session.cache_key)


def label_device(request):
    with contextlib.suppress(redis.RedisError):  # the login works without a label too
        holdfast.execute_command("SESSIONS", "LABEL", key_of(request), request.headers.get("User-Agent", "")[:128])


def devices(request):
    if "user" not in request.session:
        return redirect("/")
    if request.method == "POST":
        only = ["HANDLE", request.POST["handle"]] if "handle" in request.POST else []
        holdfast.execute_command("SESSIONS", "END", request.session["user"], "EXCEPT", key_of(request), *only)
        return redirect("/devices")
    found = holdfast.execute_command("SESSIONS", "LIST", request.session["user"], "CURRENT", key_of(request))
    found = [one if isinstance(one, dict) else dict(zip(one[::2], one[1::2])) for one in found]  # RESP2 has no maps
    button = '<button name="handle" value="{handle}">Log out there</button>'
    rows = [(one["label"] or "Unknown", "(this one)" if one["current"] else format_html(button, **one)) for one in found]
    page = '<form method="post"><ul>{}</ul><button>Log out all other devices</button></form>'
    return HttpResponse(format_html(page, format_html_join("", "<li><span>{}</span> {}", rows)))


urlpatterns = [path("", index), path("login", login), path("add", add), path("logout", logout), path("devices", devices)]

if __name__ == "__main__":
    execute_from_command_line()
