"""What the clients of each case send, before and after `begin`."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal


@dataclass
class Request:
    """One piece of work. It is done if the answer has the status `expect`."""

    path: str
    body: bytes | None = None
    expect: int = 200
    headers: dict[str, str] = field(default_factory=dict)
    # After the head of the answer, the client reads the rest, hangs up, or forgets the open connection.
    then: Literal["read", "abort", "forget"] = "read"


@dataclass
class Stream:
    """One kind of request: its mean rates a second before and after `begin`, and how to make its n-th request."""

    before: float
    after: float
    make: Callable[[int], Request]


@dataclass
class Case:
    """The service that receives the load, and how often its clients try a refused or reset connection again."""

    entry: str
    streams: list[Stream]
    retries: int = 0


def post(path, value, expect=200):
    return Request(path, json.dumps(value).encode(), expect, {"Content-Type": "application/json"})


def text(n, size):
    return (f"{n:09} " * (size // 10)).encode()


def case(entry, *streams, retries=0):
    return Case(entry, [Stream(*stream) for stream in streams], retries)


A = {
    "catalog": case(
        "catalog",
        (2.5, 0.5, lambda n: Request(f"/products/{n % 30}")),
        (0, 2.8, lambda n: Request(f"/products/{100 + n}")),
    ),
    "downloads": case(
        "downloads",
        (2, 1.2, lambda n: Request("/media?name=cover.jpg")),
        (0, 1.3, lambda n: Request("/media?name=episode.mp3", then="abort")),
    ),
    "exports": case(
        "exports",
        (2, 0.5, lambda n: Request("/status")),
        (0, 1.9, lambda n: Request("/parts", text(n, 64_000), 201)),
    ),
    "members": case(
        "members",
        (2.5, 0.7, lambda n: Request(f"/badges/{n % 900}", headers={"Cookie": f"session={n % 20:040x}"})),
        (0, 2.6, lambda n: Request(f"/badges/{n % 900}")),
    ),
    "orders": case(
        "orders",
        (2, 2, lambda n: Request(f"/orders/{n % 500 + 1}")),
        (0, 0.125, lambda n: Request(f"/reports/{n % 20}")),
    ),
    "tasks": case(
        "tasks",
        (3, 1, lambda n: post("/tasks", {"keys": [f"digest-{i}" for i in range(8)]}, 202)),
        (0, 2.5, lambda n: post("/tasks", {"keys": [f"reminder-{n}-{i}" for i in range(12)]}, 202)),
    ),
}

B = {
    "audit": case(
        "audit",
        (2, 0.5, lambda n: Request("/events", text(n, 200), 201)),
        (0, 2, lambda n: Request("/events", text(n, 60_000), 201)),
    ),
    "builds": case(
        "builds",
        (1, 1, lambda n: Request(f"/pipelines/{n % 40}")),
        (0.6, 0.2, lambda n: Request(f"/checks/local/{n % 40}", b"")),
        (0, 0.66, lambda n: Request(f"/checks/remote/{n % 40}", b"")),
    ),
    "dashboards": case(
        "dashboards",
        (1, 1, lambda n: Request("/dashboard?panels=2")),
        (0, 0.1, lambda n: Request(f"/dashboard?panels={min(3 + n // 2, 48)}")),
    ),
    "search": case(
        "search",
        (3, 1.5, lambda n: Request(f"/search?q=item{n % 200}")),
        (0, 2.4, lambda n: post("/similar", {"id": n, "text": text(n, 60_000).decode()})),
    ),
    "stock": case(
        "stock",
        (2, 1, lambda n: Request(f"/stock?sku={n % 3 + 1}")),
        (0, 1.4, lambda n: post("/availability", {"skus": list(range(15 * n, 15 * n + 15))})),
    ),
    "uploads": case(
        "uploads",
        (1.5, 1, lambda n: Request("/tables", b"id,name\n" + text(n, 30_000), 201)),
        (0, 0.6, lambda n: Request("/tables", b"name;id\n" + text(n, 40_000 + n * 7919 % 200_000), 422)),
    ),
}

C = {
    "accounts": case(
        "accounts",
        (2.5, 2.5, lambda n: Request(f"/account?id={n % 500 + 1}")),
        (0, 0.0132, lambda n: Request("/account?id=undefined", expect=400)),
    ),
    "graph": case(
        "graph",
        (2.5, 0.7, lambda n: Request(f"/accounts/{n % 10}/query", text(0, 1000))),
        (0, 2.4, lambda n: Request(f"/accounts/{100 + n // 3}/query", text(n, 16_000))),
    ),
    "invoices": case(
        "invoices",
        (0.7, 0.2, lambda n: Request(f"/invoices/{n % 10}")),
        (0, 2.7, lambda n: Request(f"/invoices/{100 + n}")),
    ),
    "links": case(
        "links",
        (2, 2, lambda n: Request(f"/link?url=https://example.org/{n}")),
        (0, 0.26, lambda n: post("/links", {"links": [f"https://example.org/{n}/{i}?ref=feed" for i in range(9)]})),
    ),
    "sync": case(
        "sync-proxy",
        (1.5, 1.5, lambda n: Request(f"/document?id={n % 300}")),
        (0.6, 0.2, lambda n: Request("/changes", then="abort")),
        (0, 0.66, lambda n: Request("/changes", then="forget")),
        retries=2,
    ),
    "tiles": case(
        "tiles-proxy",
        (2.5, 0.5, lambda n: Request(f"/tile?id={n % 30}")),
        (0, 3, lambda n: Request(f"/tile?id={100 + n}")),
    ),
}

GROUPS = {"a": A, "b": B, "c": C}
