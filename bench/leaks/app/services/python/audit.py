"""Writes audit events to files."""

import logging
import os
from logging.handlers import RotatingFileHandler

from flask import request
from web import create_app, serve

app = create_app(__name__)
events = logging.getLogger("events")
events.propagate = False
events.addHandler(
    RotatingFileHandler(
        "/data/events.log", maxBytes=int(os.environ["LOG_BYTES"]), backupCount=int(os.environ["LOG_BACKUPS"])
    )
)


@app.post("/events")
def record():
    events.info(request.get_data(as_text=True))
    return {"recorded": True}, 201


serve(app)
