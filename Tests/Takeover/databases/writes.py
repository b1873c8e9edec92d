"""Writes to each database through its virtual IP, and finds out which acknowledged writes it still has.

writes.py write SITE=ADDRESS:PORT...                  writes until it is killed
writes.py audit SECONDS SITE=ADDRESS:PORT:COPIES...   waits for new writes to reach COPIES hosts, and prints JSON

Each value begins with the phase in /run/phase. The audit's exit code is 1 if the wait timed out.
"""

import contextlib
import itertools
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import-untyped]
import pymysql  # type: ignore[import-untyped]
import redis  # type: ignore[import-not-found]

HOSTS: tuple[str, ...] = ("10.99.0.11", "10.99.0.12")
PHASE: Path = Path("/run/phase")
PHASES: tuple[str, ...] = ("before", "during", "after")
WRITE_INTERVAL_SECONDS: float = 0.1
RETRY_INTERVAL_SECONDS: float = 1
TIMEOUT_SECONDS: int = 5
FAILURES: tuple[type[Exception], ...] = (OSError, psycopg2.Error, pymysql.Error, redis.RedisError)


class Redis:
    def __init__(self, address: str, port: int) -> None:
        self.connection: Any = redis.Redis(address, port, socket_timeout=TIMEOUT_SECONDS, decode_responses=True)

    def add(self, value: str) -> None:
        self.connection.sadd("writes", value)

    def values(self) -> set[str]:
        return set(self.connection.smembers("writes"))

    def close(self) -> None:
        self.connection.close()


class SQL:
    def __init__(self, connection: Any) -> None:
        self.connection: Any = connection
        self.cursor: Any = connection.cursor()
        self.has_table: bool = False

    def add(self, value: str) -> None:
        if not self.has_table:
            self.cursor.execute("create table if not exists writes (value varchar(32) primary key)")
            self.has_table = True
        self.cursor.execute("insert into writes values (%s)", (value,))

    def values(self) -> set[str]:
        self.cursor.execute("select value from writes")
        return {row[0] for row in self.cursor.fetchall()}

    def close(self) -> None:
        self.connection.close()


class Site:
    def __init__(self, argument: str) -> None:
        name, address, port, *copies = argument.replace("=", ":").split(":")
        self.name: str = name
        self.address: str = address
        self.port: int = int(port)
        self.wanted_copies: int = int(copies[0]) if copies else len(HOSTS)
        self.log: Path = Path(f"/run/acknowledged.{name}")
        self.log.touch()

    def connect(self, address: str) -> Redis | SQL:
        if self.name == "redis":
            return Redis(address, self.port)
        server: dict[str, Any] = {"host": address, "port": self.port, "connect_timeout": TIMEOUT_SECONDS}
        if self.name == "galera":
            return SQL(pymysql.connect(**server, user="lab", db="lab", autocommit=True, read_timeout=TIMEOUT_SECONDS))
        # No statement timeout: a cancelled wait for a synchronous standby is reported as a commit.
        connection: Any = psycopg2.connect(
            **server, user="postgres", keepalives_idle=1, keepalives_interval=1, tcp_user_timeout=TIMEOUT_SECONDS * 1000
        )
        connection.autocommit = True
        return SQL(connection)

    def write(self) -> None:
        numbers: itertools.count[int] = itertools.count()
        with self.log.open("a", buffering=1) as log:
            while True:
                with contextlib.suppress(*FAILURES), contextlib.closing(self.connect(self.address)) as database:
                    for number in numbers:
                        value: str = f"{PHASE.read_text().strip()}-{number}"
                        database.add(value)
                        log.write(f"{value}\n")
                        time.sleep(WRITE_INTERVAL_SECONDS)
                time.sleep(RETRY_INTERVAL_SECONDS)

    def stored(self, address: str) -> set[str]:
        with contextlib.suppress(*FAILURES), contextlib.closing(self.connect(address)) as database:
            return database.values()
        return set()

    def audit(self) -> dict[str, Any]:
        """`copies` counts the hosts with a write acknowledged just now, and is 0 if the virtual IP does not serve."""
        earlier: set[str] = set(self.log.read_text().split())
        time.sleep(2 * RETRY_INTERVAL_SECONDS)
        acknowledged: set[str] = set(self.log.read_text().split())
        kept: set[str] = self.stored(self.address)
        recent: set[str] = (acknowledged - earlier) & kept
        return {
            "copies": sum(bool(recent and recent & self.stored(host)) for host in HOSTS),
            "acknowledged": by_phase(acknowledged),
            "lost": by_phase(acknowledged - kept),
        }


def by_phase(values: set[str]) -> dict[str, int]:
    return {phase: sum(value.startswith(phase) for value in values) for phase in PHASES}


def audit(sites: list[Site], seconds: float, threads: ThreadPoolExecutor) -> bool:
    deadline: float = time.monotonic() + seconds
    while True:
        results: dict[Site, dict[str, Any]] = dict(zip(sites, threads.map(Site.audit, sites), strict=True))
        is_complete: bool = all(result["copies"] >= site.wanted_copies for site, result in results.items())
        if is_complete or time.monotonic() > deadline:
            print(json.dumps({site.name: result for site, result in results.items()}))
            return is_complete


def main() -> None:
    with ThreadPoolExecutor(len(sys.argv)) as threads:
        match sys.argv[1:]:
            case ["write", *sites]:
                list(threads.map(Site.write, map(Site, sites)))
            case ["audit", seconds, *sites]:
                sys.exit(0 if audit([Site(site) for site in sites], float(seconds), threads) else 1)
            case _:
                sys.exit(__doc__)


main()
