"""Uploads meter samples to Gearman, looks for their averages in InfluxDB, and keeps FOLDER/account.json.

Time is bad while an upload has been missing for 30 s, unless it is `lost`: one made 45 s later is stored. A second write
of a point replaces the first, so nothing is duplicated. A file FOLDER/NAME.start starts one of the other CLIENTS.
"""

import base64
import contextlib
import functools
import gzip
import http.client
import json
import os
import resource
import socket
import struct
import sys
import threading
import time
from pathlib import Path
from urllib.parse import urlencode

FOLDER = Path(sys.argv[1])
GEARMAN = ("127.0.0.1", int(os.environ["GEARMAN_PORT"]))
INFLUX = ("127.0.0.1", int(os.environ["INFLUX_PORT"]))
METERS = 60
LATE_MS, LOST_MS = 30_000, 45_000
TIMEOUT_S, RETRY_S = 10, 3
JOB_CREATED, GRAB_JOB, WORK_COMPLETE, ECHO, SUBMIT_JOB_BG, CAN_DO_TIMEOUT = 8, 9, 13, 16, 18, 23

# An upload is known by its time.
made, stored = [], set()


def now_ms():
    return time.time_ns() // 1_000_000


def setting(name):
    return float((FOLDER / name).read_text())


def start(target, *args):
    threading.Thread(target=target, args=args, daemon=True).start()


@contextlib.contextmanager
def attempt(what):
    try:
        yield
    except (OSError, http.client.HTTPException, struct.error) as error:
        print(f"{what}: {error}", file=sys.stderr)


def send(link, kind, *fields):
    body = b"\0".join(fields)
    link.sendall(struct.pack(">4sII", b"\0REQ", kind, len(body)) + body)


def receive(link):
    with link.makefile("rb") as stream:
        kind, size = struct.unpack(">4xII", stream.read(12))
        return kind, stream.read(size)


def submit(function, unique, payload):
    with socket.create_connection(GEARMAN, TIMEOUT_S) as link:
        send(link, SUBMIT_JOB_BG, function, b"%d" % unique, payload)
        kind, body = receive(link)
        if kind != JOB_CREATED:
            raise OSError(body)


def query(user, text):
    login = base64.b64encode(f"{user}:example".encode()).decode()
    path = "/query?" + urlencode({"db": "meters", "epoch": "ms", "q": text})
    with contextlib.closing(http.client.HTTPConnection(*INFLUX, timeout=TIMEOUT_S)) as link:
        link.request("POST", path, headers={"Authorization": f"Basic {login}"})
        answer = link.getresponse()
        if answer.status != 200:
            raise OSError(answer.read())
        return [row for series in json.load(answer)["results"][0].get("series", []) for row in series["values"]]


@functools.cache
def samples(count):
    return gzip.compress(b"".join(b"m%02d %d.5\n" % (meter, 200 + 7 * meter) for meter in range(METERS)) * count)


def upload(body):
    at = now_ms()
    made.append(at)
    while not stored or now_ms() - at < LATE_MS:
        with attempt("upload"):
            return submit(b"decode", at, gzip.compress(b"%d\n" % at) + body)
        time.sleep(RETRY_S)


def upload_forever():
    """An interval of 0 pauses the uploads."""
    while True:
        interval = setting("interval")
        if interval > 0:
            start(upload, samples(int(setting("samples"))))
        time.sleep(interval or 1)


def missing():
    return [at for at in made if at not in stored]


def read_forever():
    while True:
        since = min(missing(), default=made[-1])
        with attempt("read"):
            rows = query("portal", f"SELECT watts FROM reading WHERE meter = 'm00' AND time >= {since}ms")
            stored.update([at for at, _ in rows])
        time.sleep(RETRY_S)


def unread_queue():
    """Gateways begin to send a kind of job for which no worker is deployed."""
    while True:
        with attempt("waveform"):
            submit(b"waveform", now_ms(), os.urandom(450_000))
        time.sleep(1)


def export():
    with socket.create_connection(GEARMAN, TIMEOUT_S) as link:

        def grab():
            send(link, GRAB_JOB)
            return receive(link)[1].split(b"\0")[0]

        send(link, CAN_DO_TIMEOUT, b"export", b"1000")
        while handle := grab():
            send(link, WORK_COMPLETE, handle, b"")
        submit(b"export", time.time_ns(), b"month")
        send(link, WORK_COMPLETE, grab(), b"")
        submit(b"export", time.time_ns(), b"month")
        time.sleep(1.2)
        send(link, ECHO, b"ping")
        receive(link)
        time.sleep(0.1)
        grab()
        grab()


def timed_out_jobs():
    """Someone runs exports with a worker that registers a timeout. Its timer outlives a job, and queues the next twice."""
    while True:
        with attempt("export"):
            try:
                export()
            except socket.timeout:
                return
        time.sleep(0.2)


def open_connections():
    """A script opens a connection for each request, and then hangs without closing any."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    links = []
    for _ in range(1100):
        with attempt("script"):
            links.append(http.client.HTTPConnection(*INFLUX, timeout=TIMEOUT_S))
            links[-1].request("GET", "/ping")
        time.sleep(0.02)
    threading.Event().wait()


def long_jobs():
    """Two gateways that were offline each upload all that they have kept."""
    for _ in range(2):
        upload(samples(10_000) * 60)
        time.sleep(1)


def rotation():
    """The database's half of a change of login, which comes later than the writers' half."""
    time.sleep(150)
    while True:
        with attempt("rotation"):
            create = "CREATE USER ingest2 WITH PASSWORD 'example'; GRANT WRITE ON meters TO ingest2"
            return query("admin", f"{create}; DROP USER ingest")
        time.sleep(RETRY_S)


CLIENTS = {
    "unread-queue": unread_queue,
    "timed-out-jobs": timed_out_jobs,
    "open-connections": open_connections,
    "long-jobs": long_jobs,
    "rotation": rotation,
}


def main():
    upload(samples(1))
    start(read_forever)
    while not stored:
        time.sleep(0.5)
    start(upload_forever)
    account, before = {"goodMs": 0, "badMs": 0, "duplicated": 0}, now_ms()
    while True:
        for request in FOLDER.glob("*.start"):
            request.unlink()
            start(CLIENTS[request.stem])
        absent, newest, now = missing(), max(stored), now_ms()
        awaited = [at for at in absent if at > newest - LOST_MS]
        account["badMs" if now - min(awaited, default=now) > LATE_MS else "goodMs"] += now - before
        account["backlogMs"] = now - min((at for at in awaited if at > newest), default=now)
        account.update(done=len(stored), lost=len(absent) - len(awaited))
        (FOLDER / "account.new").write_text(json.dumps(account) + "\n")
        (FOLDER / "account.new").replace(FOLDER / "account.json")
        before = now
        time.sleep(1)


main()
