"""Registration and badges of members. Sessions are files."""

import json
import secrets
import time
from pathlib import Path

from flask import g, request
from web import create_app

app = create_app(__name__)
sessions = Path("/data/sessions")
sessions.mkdir(exist_ok=True)


@app.before_request
def open_session():
    if request.path != "/health":
        cookie = request.cookies.get("session", "")
        g.session = cookie if cookie.isalnum() else secrets.token_hex(20)
        (sessions / f"session-{g.session}").write_text(json.dumps({"seen": time.time()}))


@app.get("/badges/<int:number>")
def badge(number):
    return {"badge": number, "valid": True}, {"set-cookie": f"session={g.session}"}
