"""Answers queries, and keeps the answers in Redis with an index by account for their invalidation."""

import hashlib
import os

import redis
from flask import request
from web import create_app

app = create_app(__name__)
cache = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=5)


@app.post("/accounts/<int:account>/query")
def query(account):
    text = request.get_data()
    key = f"answer:{account}:{hashlib.sha256(text).hexdigest()}"
    answer = cache.get(key)
    if answer is None:
        answer = b'{"account": %d, "data": []}' % account
        cache.pipeline().set(key, answer, ex=60).hset(f"answers:{account}", key, text).execute()
    return answer, {"content-type": "application/json"}
