"""Normalises links, one at a time or in batches."""

import queue
import threading
from urllib.parse import urlsplit

from flask import request
from web import create_app

app = create_app(__name__)


def normalise(link):
    return urlsplit(link.lower())._replace(query="", fragment="").geturl()


def normalise_all(links, threads=3):
    waiting, results = queue.Queue(), queue.Queue()

    def work():
        while True:
            results.put(normalise(waiting.get()))

    for _ in range(threads):
        threading.Thread(target=work, daemon=True).start()
    for link in links:
        waiting.put(link)
    return [results.get() for _ in links]


@app.get("/link")
def one():
    return {"link": normalise(request.args["url"])}


@app.post("/links")
def many():
    return {"links": normalise_all(request.json["links"])}
