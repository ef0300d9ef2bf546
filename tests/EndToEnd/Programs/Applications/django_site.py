"""Django with its sessions in database 1, through django-redis."""
import os

from django.conf import settings
from django.core.management import execute_from_command_line
from django.http import HttpResponse
from django.urls import path

settings.configure(
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"redis://{os.environ.get('STORE_LOGIN', '')}{os.environ['STORE']}/1"}},
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    SECRET_KEY="only for tests",
)


def page(request):
    if "user" not in request.session:
        return HttpResponse("Log in")
    return HttpResponse("Hello, {user}. Items in your cart: {items}.".format(**request.session))


def login(request):
    request.session.cycle_key()
    request.session.update({"user": request.POST["user"], "items": 0})
    return page(request)


def add(request):
    request.session["items"] += 1
    return page(request)


def logout(request):
    request.session.flush()
    return page(request)


urlpatterns = [path("", page), path("login", login), path("add", add), path("logout", logout)]

if __name__ == "__main__":
    execute_from_command_line()
