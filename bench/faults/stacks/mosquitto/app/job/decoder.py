"""Turns a gateway's frame of pulse counts into readings."""

import json
import logging
import os
import time

from consumer import client, consume
from prometheus_client import Counter

FORMAT = 1
WH_PER_PULSE = 1.25
WORK_S = 0.5
DECODED = Counter("decoder_frames", "Frames decoded.")
ERRORS = Counter("decoder_errors", "Frames that could not be decoded.")


def reject(reason):
    ERRORS.inc()
    logging.error("frame rejected: %s", reason)


def decode(payload):
    try:
        frame = json.loads(payload)
        if frame["format"] != FORMAT:
            reject(f"unsupported format {frame['format']} from {frame['gateway']}")
            return
        readings = [
            {"meter": meter, "channel": channel, "time": frame["time"], "wh": round(pulses * WH_PER_PULSE, 1)}
            for channel, (meter, pulses) in enumerate(frame["meters"])
        ]
    except (json.JSONDecodeError, KeyError) as error:
        reject(repr(error))
        return
    time.sleep(WORK_S)
    client.publish(os.environ["OUTPUT_TOPIC"], json.dumps(readings), qos=1)
    DECODED.inc()


consume("decoder", decode)
