"""Publishes frames as eight gateways, looks for each in InfluxDB, and writes FOLDER/account.json.

The account begins when a first frame has been read back. A gateway tries for 20 s to hand a frame to the broker.
Time is bad while a frame has been missing for over 20 s. It is given up as `lost` 30 s after a later one was found.
"""

import http.client
import itertools
import json
import socket
import sys
import threading
import time
from contextlib import closing, contextmanager
from pathlib import Path
from urllib.parse import urlencode

FOLDER, BROKER, STORE = Path(sys.argv[1]), *sys.argv[2:]
GATEWAYS = 8
CHANNELS = 32
TIMEOUT_S = 8
LATE_S = 20
OVERTAKEN_S = 30
PROFILE_BYTES = 400_000
WRITE_SLOTS = 4
BACKFILL_S = 150
STRAGGLERS = 2
STRAGGLE_S = 150

account = {"goodMs": 0, "badMs": 0, "done": 0, "lost": 0, "duplicated": 0}
# For each missing frame's timestamp, when it will be given up.
pending = {}
lock = threading.Lock()


def setting(name):
    path = FOLDER / name
    return path.read_text().strip() if path.exists() else ""


def spawn(target, *args):
    threading.Thread(target=target, args=args, daemon=True).start()


@contextmanager
def logging_failure():
    try:
        yield
    except (OSError, http.client.HTTPException) as error:
        print(time.strftime("%X"), repr(error), file=sys.stderr)


def packet(kind, body):
    head, size = [kind], len(body)
    while size > 127:
        size, digit = divmod(size, 128)
        head.append(digit | 128)
    return bytes([*head, size]) + body


def string(text):
    return len(text).to_bytes(2, "big") + text.encode()


def publish(gateway, topic, payload, retain=False):
    """Sends one message with MQTT 3.1.1 at QoS 1, and says whether the broker took it."""
    exchanges = [
        (packet(0x10, string("MQTT") + b"\4\2\0\x3c" + string(gateway)), packet(0x20, b"\0\0")),
        (packet(0x32 | retain, string(topic) + b"\0\1" + payload), packet(0x40, b"\0\1")),
    ]
    with logging_failure(), socket.create_connection((BROKER, 1883), TIMEOUT_S) as link, link.makefile("rb") as answers:
        for sent, expected in exchanges:
            link.sendall(sent)
            if answers.read(len(expected)) != expected:
                raise ConnectionError("not acknowledged")
        link.sendall(packet(0xE0, b""))
        return True
    return False


def post(path, body=None, **parameters):
    with logging_failure(), closing(http.client.HTTPConnection(STORE, 8086, timeout=TIMEOUT_S)) as connection:
        connection.request("POST", f"{path}?{urlencode({'db': 'metering', **parameters})}", body)
        response = connection.getresponse()
        if response.status >= 300:
            raise http.client.HTTPException(f"{path} returned {response.status}")
        return json.loads(response.read() or "{}")
    return None


def send(number, stamp):
    index = number % GATEWAYS
    gateway = f"gw{index}"
    session = f"-{stamp:x}" if setting("sessions") else ""
    cutover = float(setting("cutover") or "inf") + (STRAGGLE_S if index < STRAGGLERS else 0)
    frame = {
        "format": 2 if time.time() > cutover else 1,
        "gateway": gateway,
        "time": stamp,
        "meters": [[f"m{index}{channel:02}{session}", number * (channel + 1)] for channel in range(CHANNELS)],
    }
    while not publish(gateway, "uplink/frames", json.dumps(frame).encode()) and time.time() - stamp / 1000 < LATE_S:
        time.sleep(4)
    if setting("profiles"):
        publish(gateway, f"profiles/{number % (GATEWAYS * CHANNELS)}", bytes(PROFILE_BYTES), retain=True)


def backfill(part):
    def lines():
        for second in range(BACKFILL_S):
            yield f"history,part={part} wh={second} {int(time.time()) - 3600}\n".encode()
            time.sleep(1)

    while post("/write", lines(), precision="s") is None:
        time.sleep(1)


def send_forever():
    for number in itertools.count():
        if setting("garble"):
            (FOLDER / "garble").unlink()
            for _ in range(4):
                publish("gw5", "uplink/frames", b'{"format": 1, "gate\xff\xff\xff')
        if setting("backfill"):
            (FOLDER / "backfill").unlink()
            for part in range(WRITE_SLOTS):
                spawn(backfill, part)
        stamp = int(time.time() * 1000)
        with lock:
            pending[stamp] = float("inf")
        spawn(send, number, stamp)
        time.sleep(float(setting("interval")))


def check_forever():
    while True:
        time.sleep(3)
        with lock:
            oldest = min(pending, default=int(time.time() * 1000))
        answer = post("/query", epoch="ms", q=f"SELECT wh FROM energy WHERE channel = '0' AND time >= {oldest}ms")
        if answer is None:
            continue
        found = {row[0] for series in answer["results"][0].get("series", []) for row in series["values"]}
        newest, now = max(found, default=0), time.time()
        with lock:
            for stamp, deadline in list(pending.items()):
                if stamp in found or now > deadline:
                    account["done" if stamp in found else "lost"] += 1
                    del pending[stamp]
                elif stamp < newest:
                    pending[stamp] = min(deadline, now + OVERTAKEN_S)


def account_forever():
    draft = FOLDER / "account.new"
    while True:
        began = time.time()
        time.sleep(1)
        with lock:
            if account["done"] == 0:
                continue
            now = time.time()
            is_late = bool(pending) and now - min(pending) / 1000 > LATE_S
            account["badMs" if is_late else "goodMs"] += round((now - began) * 1000)
            draft.write_text(json.dumps(account) + "\n")
        draft.replace(FOLDER / "account.json")


while post("/query", q="CREATE DATABASE metering WITH DURATION 365d") is None:
    time.sleep(1)
spawn(send_forever)
spawn(check_forever)
account_forever()
