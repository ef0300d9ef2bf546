"""The shop, where a login ends the same user's sessions on all other devices."""
import os

import app
import redis
from django.core.management import execute_from_command_line
from django.http import HttpRequest, HttpResponse
from django.urls import path

store = redis.Redis.from_url(os.environ["REDIS_URL"])


def login(request: HttpRequest) -> HttpResponse:
    user = request.POST["user"].encode().hex()  # so that no name is a pattern
    for device in store.scan_iter(f"device:{user}:*"):
        request.session.delete(device.decode().split(":")[-1])
        store.delete(device)

    response = app.login(request)
    store.set(f"device:{user}:{request.session.session_key}", "", ex=request.session.get_expiry_age())
    return response


app.urlpatterns.insert(0, path("login", login))
execute_from_command_line()
