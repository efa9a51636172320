"""Product pages, kept in memcached."""

import os

from pymemcache import Client
from web import create_app

app = create_app(__name__)
cache = Client(os.environ["MEMCACHED"], connect_timeout=2, timeout=2)


@app.get("/products/<int:number>")
def product(number):
    page = f"<li>Product {number:09}</li>".encode() * 1000
    try:
        if cached := cache.get(f"page:{number}"):
            return cached
        cache.set(f"page:{number}", page, expire=86400)
    except Exception:
        app.logger.exception("cannot use the cache")
    return page
