"""Runs a job as a member of a shared subscription, with /metrics and /healthz."""

import logging
import os
import signal
import socket
import threading
import time
from http.server import ThreadingHTTPServer

from paho.mqtt.client import Client, connack_string, error_string
from prometheus_client import Histogram, MetricsHandler

DRAIN_S = 3
DURATION = Histogram("message_processing_seconds", "Time to handle a message.", buckets=(0.01, 0.1, 0.5, 1, 5))

logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
client = Client(socket.gethostname())
client.enable_logger()


class Handler(MetricsHandler):
    def do_GET(self):
        if self.path == "/healthz":
            self.send_response(200 if client.is_connected() else 503)
            self.end_headers()
        else:
            super().do_GET()


def consume(group, handle):
    """Returns after SIGTERM."""
    topic = f"$share/{group}/{os.environ['INPUT_TOPIC']}"
    host, port = os.environ["BROKER"].split(":")

    def on_connect(_client, _data, _flags, code):
        logging.info("%s:%s: %s Subscribing to %s", host, port, connack_string(code), topic)
        client.subscribe(topic, qos=1)

    def on_disconnect(_client, _data, code):
        if code:
            logging.warning("disconnected from %s:%s: %s", host, port, error_string(code))

    def on_message(_client, _data, message):
        with DURATION.time():
            handle(message.payload)

    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    client.on_connect, client.on_disconnect, client.on_message = on_connect, on_disconnect, on_message
    client.on_connect_fail = lambda *_: logging.error("cannot connect to %s:%s", host, port)
    client.reconnect_delay_set(1, 8)
    client.connect_async(host, int(port), keepalive=30)
    client.loop_start()
    threading.Thread(target=ThreadingHTTPServer(("", 8000), Handler).serve_forever, args=(60,), daemon=True).start()
    while not stopping.wait(1):
        pass
    logging.info("shutting down")
    client.unsubscribe(topic)
    time.sleep(DRAIN_S)
    client.disconnect()
