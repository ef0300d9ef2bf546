"""Django with its sessions in database 1. With SECRET, django.contrib.auth checks each login."""
import os
import socket

import django
from django.conf import settings
from django.contrib import auth
from django.core.management import execute_from_command_line
from django.http import HttpResponse
from django.urls import path

SECRET = os.environ.get("SECRET")
BACKEND = "django.core.cache.backends.redis.RedisCache" if django.VERSION >= (4,) else "django_redis.cache.RedisCache"

settings.configure(
    CACHES={"default": {"BACKEND": BACKEND, "LOCATION": f"redis://{os.environ.get('STORE_LOGIN', '')}{os.environ['STORE']}/1"}},
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    SECRET_KEY=SECRET or "only for tests",
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"] if SECRET else [],
    AUTHENTICATION_BACKENDS=[f"{__name__}.OneUser"],
)


class OneUser:
    """Stands in for the table of users."""

    def get_user(self, user_id):
        return auth.get_user_model()(pk=user_id, password="a hash")


def page(request):
    if SECRET:
        auth.get_user(request)
    if "user" not in request.session:
        return HttpResponse("Log in")
    return HttpResponse("Hello, {user}. Items in your cart: {items}.".format(**request.session))


def login(request):
    if SECRET:
        auth.user_logged_in.disconnect(dispatch_uid="update_last_login")
        auth.login(request, OneUser().get_user(1))
    else:
        request.session.cycle_key()
    request.session.update({"user": request.POST["user"], "items": 0})
    return page(request)


def add(request):
    request.session["items"] += 1
    return page(request)


def slow(request):
    request.session["slow"] = True
    with socket.create_connection(("127.0.0.1", int(os.environ["GATE"]))) as gate:
        gate.recv(1)  # until the test hangs up
    return page(request)


def logout(request):
    request.session.flush()
    return page(request)


urlpatterns = [path("", page), path("login", login), path("add", add), path("slow", slow), path("logout", logout)]

if __name__ == "__main__":
    execute_from_command_line()
