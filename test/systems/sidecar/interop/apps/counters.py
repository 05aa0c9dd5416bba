"""django-redis' counters and locks, and Flask-Limiter, on two machines, whose ports are the arguments."""
import json
import sys
from concurrent.futures import ThreadPoolExecutor

import flask
import flask_limiter
from django.conf import settings
from django.core.cache import caches

URLS = [f"redis://127.0.0.1:{port}" for port in sys.argv[1:]]
NAMES = ["default", "other"]
BACKEND = "django_redis.cache.RedisCache"
settings.configure(CACHES={name: {"BACKEND": BACKEND, "LOCATION": url} for name, url in zip(NAMES, URLS)})


def work(n):
    cache = caches[NAMES[n % 2]]
    for _ in range(25):
        cache.incr("hits")
    with cache.lock("lock:total", timeout=60, sleep=0.01):
        cache.set("total", cache.get("total", 0) + 1)


def limited_client(url):
    app = flask.Flask(__name__)
    limiter = flask_limiter.Limiter(lambda: "ada", app=app, storage_uri=url)
    app.add_url_rule("/", "login", limiter.limit("5/hour")(lambda: "ok"))
    return limiter, app.test_client()


caches["default"].add("hits", 0, 600)
with ThreadPoolExecutor(8) as pool:
    list(pool.map(work, range(8)))
clients = [limited_client(url) for url in URLS]
logins = sum(clients[n % 2][1].get("/").status_code == 200 for n in range(20))
print(json.dumps({**caches["other"].get_many(["hits", "total"]), "logins": logins}))
