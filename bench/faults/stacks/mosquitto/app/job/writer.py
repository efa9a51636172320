"""Writes readings to InfluxDB in batches, and buffers them while it is away."""

import json
import logging
import os
import threading
import time
from collections import deque
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.request import urlopen

from consumer import consume
from prometheus_client import Counter, Gauge

URL = f"{os.environ['INFLUX_URL']}/write?db={os.environ['INFLUX_DATABASE']}&precision=ms"
BATCH_SIZE = 5000
FLUSH_S = 2
WRITTEN = Counter("writer_points_written", "Points stored.")
ERRORS = Counter("writer_write_errors", "Write requests that failed.")

buffer = deque(maxlen=100_000)
batch = []
flushing = threading.Lock()
Gauge("writer_buffered_points", "Points waiting to be written.").set_function(lambda: len(buffer) + len(batch))


def add(payload):
    for reading in json.loads(payload):
        suffix = "i" if isinstance(reading["wh"], int) else ""
        buffer.append("energy,channel={channel},meter={meter} wh={wh}{0} {time}".format(suffix, **reading))


def flush():
    with flushing:
        while buffer and len(batch) < BATCH_SIZE:
            batch.append(buffer.popleft())
        if not batch:
            return
        try:
            urlopen(URL, "\n".join(batch).encode(), timeout=10).close()
            WRITTEN.inc(len(batch))
            batch.clear()
        except HTTPError as error:
            ERRORS.inc()
            logging.error("write of %d points failed: %d %s", len(batch), error.code, error.read().decode().strip())
            if error.code == 400:
                batch.clear()
        except (OSError, HTTPException) as error:
            ERRORS.inc()
            logging.error("write of %d points to %s failed: %s", len(batch), URL, error)


def flush_forever():
    while True:
        time.sleep(FLUSH_S)
        flush()


threading.Thread(target=flush_forever, daemon=True).start()
consume("writer", add)
flush()
