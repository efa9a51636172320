"""The load of one group: main.py GROUP PROJECT FOLDER. LOAD_SPEED=10 runs it ten times as fast, for calibration."""

import asyncio
import contextlib
import itertools
import json
import math
import os
import random
import sys
import time
from pathlib import Path
from urllib.parse import quote

from mixes import GROUPS

SPEED = float(os.environ.get("LOAD_SPEED", "1"))
DOCKER_SOCKET = os.environ.get("DOCKER_HOST", "/var/run/docker.sock").removeprefix("unix://")
TICK_S = 0.2
TIMEOUT_S = 15


def demand(name, seconds):
    """The factor on a case's rates, from 0.5 to 1.5: two slow waves, and one burst in every 80 s."""
    waves = random.Random(name)
    level = 0.96
    for height, shortest, longest in ((0.3, 200, 380), (0.15, 60, 120)):
        level += height * math.sin(math.tau * (seconds / waves.uniform(shortest, longest) + waves.random()))
    burst = random.Random(f"{name} {seconds // 80}")
    if 0 <= seconds % 80 - burst.uniform(0, 65) < burst.uniform(5, 15):
        level += 0.5
    return min(level, 1.5)


async def find_replicas(project):
    """The addresses of each service's running replicas. Those that are not healthy serve only if no other is."""
    filters = quote(json.dumps({"label": [f"com.docker.compose.project={project}"], "status": ["running"]}))
    reader, writer = await asyncio.open_unix_connection(DOCKER_SOCKET)
    try:
        writer.write(f"GET /containers/json?filters={filters} HTTP/1.0\r\n\r\n".encode())
        head, _, body = (await reader.read()).partition(b"\r\n\r\n")
    finally:
        writer.close()
    if head[9:12] != b"200":
        raise ValueError(f"Docker answered {body!r}")
    running, healthy = {}, {}
    for container in json.loads(body):
        service = container["Labels"].get("com.docker.compose.service")
        for network in container["NetworkSettings"]["Networks"].values():
            if address := network["IPAddress"]:
                running.setdefault(service, []).append(address)
                if "(healthy)" in container["Status"]:
                    healthy.setdefault(service, []).append(address)
    return {service: sorted(addresses) for service, addresses in (running | healthy).items()}


class Client:
    """The clients of one case, behind a round-robin balancer."""

    def __init__(self, name, case):
        self.name, self.case = name, case
        self.addresses = []
        self.account = {"done": 0, "failed": 0, "firstFailureAtMs": None}
        self.credit = [0.0] * len(case.streams)
        self.numbers = [itertools.count() for _ in case.streams]
        self.forgotten = set()

    def due(self, begun, seconds, elapsed):
        """The requests that have become due in the last `elapsed` seconds, each with its number in its stream."""
        factor = demand(self.name, seconds)
        for index, stream in enumerate(self.case.streams):
            self.credit[index] += (stream.after if begun else stream.before) * factor * elapsed
            while self.credit[index] >= 1:
                self.credit[index] -= 1
                number = next(self.numbers[index])
                yield stream.make(number), number

    async def connect(self, turn):
        """A balancer passes over a replica that accepts no connection."""
        addresses = self.addresses
        for step in range(len(addresses)):
            address = addresses[(turn + step) % len(addresses)]
            try:
                return await asyncio.wait_for(asyncio.open_connection(address, 8000), 3)
            except OSError:
                continue
        raise ConnectionRefusedError("no replica accepts a connection")

    async def exchange(self, request, turn):
        reader, writer = await self.connect(turn)
        body = request.body or b""
        headers = {"Host": self.name, "Connection": "close", "Content-Length": len(body)} | request.headers
        lines = [f"{'GET' if request.body is None else 'POST'} {request.path} HTTP/1.1"]
        lines += [f"{key}: {value}" for key, value in headers.items()]
        try:
            writer.write("\r\n".join([*lines, "", ""]).encode() + body)
            status = int((await reader.readuntil(b"\r\n\r\n"))[9:12])
            if request.then == "read":
                await reader.read()
            elif request.then == "forget" and status == request.expect:
                self.forgotten.add(writer)
                return status, (reader, writer)
            return status, None
        finally:
            if writer not in self.forgotten:
                writer.transport.abort()

    async def hold(self, reader, writer):
        """Keeps a connection open until the server ends it."""
        with contextlib.suppress(OSError):
            await reader.read()
        self.forgotten.discard(writer)
        writer.close()

    async def send(self, request, turn):
        held = None
        for attempt in range(self.case.retries + 1):
            await asyncio.sleep(attempt)
            try:
                outcome, held = await asyncio.wait_for(self.exchange(request, turn), TIMEOUT_S)
            except (TimeoutError, ValueError) as error:
                outcome = error
            except (OSError, EOFError) as error:
                outcome = error
                continue
            break
        self.record(request, outcome)
        if held:
            await self.hold(*held)

    def record(self, request, outcome):
        if outcome == request.expect:
            self.account["done"] += 1
            return
        self.account["failed"] += 1
        self.account["firstFailureAtMs"] = self.account["firstFailureAtMs"] or round(time.time() * 1000)
        print(time.strftime("%T"), self.name, request.path, repr(outcome), flush=True)


async def refresh(project, clients):
    try:
        replicas = await asyncio.wait_for(find_replicas(project), 10)
    except (OSError, ValueError) as error:
        print(time.strftime("%T"), "cannot list the replicas:", repr(error), flush=True)
        return
    for client in clients:
        client.addresses = replicas.get(client.case.entry, [])


async def follow_replicas(project, clients):
    while True:
        await asyncio.sleep(1)
        await refresh(project, clients)


async def keep_account(folder, clients):
    while True:
        (folder / "account.new").write_text(json.dumps({client.name: client.account for client in clients}))
        (folder / "account.new").replace(folder / "account.json")
        await asyncio.sleep(2)


async def main(group, project, folder):
    clients = [Client(name, case) for name, case in GROUPS[group].items()]
    await refresh(project, clients)
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(follow_replicas(project, clients))
        tasks.create_task(keep_account(folder, clients))
        begun = False
        origin = last = time.monotonic()
        while True:
            await asyncio.sleep(TICK_S / SPEED)
            now = time.monotonic()
            # The waves start anew at `begin`, so that the build-up does not depend on when it comes.
            if not begun and (folder / "begun").exists():
                begun, origin = True, now
            for client in clients:
                for request, number in client.due(begun, (now - origin) * SPEED, min(now - last, 2) * SPEED):
                    tasks.create_task(client.send(request, number))
            last = now


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2], Path(sys.argv[3])))
