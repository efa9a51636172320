"""Accepts batches of tasks."""

import time

from flask import request
from prometheus_client import Counter, Histogram, generate_latest
from web import create_app, serve

app = create_app(__name__)
accepted = Counter("tasks_accepted", "Accepted tasks", ["key"])
duration = Histogram("task_seconds", "Time to schedule a task", ["key"])


@app.post("/tasks")
def submit():
    for key in request.json["keys"]:
        started = time.monotonic()
        accepted.labels(key).inc()
        duration.labels(key).observe(time.monotonic() - started)
    return {"accepted": len(request.json["keys"])}, 202


@app.get("/metrics")
def metrics():
    return generate_latest(), {"content-type": "text/plain"}


serve(app)
