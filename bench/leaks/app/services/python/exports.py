"""Collects the parts of an export, and seals it when it is complete."""

import os
import uuid
import zlib
from pathlib import Path

from flask import request
from web import create_app

app = create_app(__name__)
spool = Path("/data/tmp")
spool.mkdir(exist_ok=True)


def seal():
    checksum = 0
    for part in spool.iterdir():
        checksum = zlib.crc32(part.read_bytes(), checksum)
        part.unlink()
    app.logger.info("sealed export %08x", checksum)


@app.get("/status")
def status():
    return {"parts": len(os.listdir(spool))}


@app.post("/parts")
def add_part():
    (spool / f"{uuid.uuid7()}.part").write_bytes(request.get_data())
    if len(os.listdir(spool)) >= int(os.environ["PARTS_PER_EXPORT"]):
        seal()
    return {"stored": True}, 201
