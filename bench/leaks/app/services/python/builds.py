"""Checks the resources of pipelines for new versions."""

import subprocess

from web import create_app, serve

app = create_app(__name__)
SCRIPTS = {
    "local": 'echo "$1" | cksum',
    "remote": 'sleep 0.2 >/dev/null 2>&1 & echo "$1"',
}


@app.post("/checks/<any(local, remote):kind>/<int:number>")
def check(kind, number):
    command = ["sh", "-c", SCRIPTS[kind], "check", str(number)]
    return {"version": subprocess.check_output(command, text=True, timeout=10).strip()}


@app.get("/pipelines/<int:number>")
def pipeline(number):
    return {"pipeline": number, "paused": False}


serve(app)
