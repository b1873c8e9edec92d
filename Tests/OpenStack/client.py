"""The lab's client. Usage: client.py VIP load|horizon|amqp

`load` requests tokens and writes rows until its standard input ends, and prints one JSON object per request.
The other two use their service once, and exit with 1 if that fails.
"""

import http.client
import json
import os
import re
import ssl
import sys
import threading
import time
import urllib.parse
import urllib.request
from collections.abc import Callable
from pathlib import Path

import pika
import pymysql

# In seconds.
TOKEN_INTERVAL: float = 0.25
WRITE_INTERVAL: float = 0.1
TIMEOUT: float = 30

VIP: str = sys.argv[1]
PASSWORD: str = Path("/etc/os-lab/password").read_text()
TLS: ssl.SSLContext = ssl.create_default_context(cafile="/etc/os-lab/ca.pem")


def record(kind: str, request: Callable[[], str | None]) -> None:
    """Runs a request, which returns the reason of its failure or None."""
    began: float = time.time()
    try:
        failure: str | None = request()
    except (OSError, http.client.HTTPException, pymysql.Error) as error:
        failure = f"{type(error).__name__}: {error}"
    line: str = json.dumps({"kind": kind, "began": began, "ended": time.time(), "failure": failure})
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


def request_token() -> str | None:
    admin: dict[str, object] = {"name": "admin", "domain": {"id": "default"}}
    identity: dict[str, object] = {"methods": ["password"], "password": {"user": admin | {"password": PASSWORD}}}
    body: str = json.dumps({"auth": {"identity": identity, "scope": {"project": admin}}})
    connection: http.client.HTTPSConnection = http.client.HTTPSConnection(VIP, 5000, context=TLS, timeout=TIMEOUT)
    try:
        connection.request("POST", "/v3/auth/tokens", body, {"Content-Type": "application/json"})
        response: http.client.HTTPResponse = connection.getresponse()
        response.read()
    finally:
        connection.close()
    if response.status == 201:
        return None
    return f"{response.status} ({response.getheader('X-Haven-Reason') or 'from Keystone'})"


class Writer:
    """Writes over one connection, and reconnects only after a write has failed."""

    def __init__(self) -> None:
        self.database: pymysql.Connection | None = None

    def write(self) -> None:
        database: pymysql.Connection = self.database or pymysql.connect(
            host=VIP, user="keystone", password=PASSWORD, autocommit=True, connect_timeout=2, read_timeout=TIMEOUT
        )
        self.database = None
        database.cursor().execute("insert into probe.writes (host) values (@@hostname)")
        self.database = database

    def run(self, done: threading.Event) -> None:
        while not done.wait(WRITE_INTERVAL):
            record("sql", self.write)


def load() -> None:
    done: threading.Event = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), done.set())).start()
    threading.Thread(target=Writer().run, args=(done,)).start()
    # Each request has its own thread, so a slow one does not lower the rate.
    while not done.wait(TOKEN_INTERVAL):
        threading.Thread(target=record, args=("token", request_token)).start()


def horizon() -> None:
    browser: urllib.request.OpenerDirector = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=TLS), urllib.request.HTTPCookieProcessor()
    )
    login: str = f"https://{VIP}/auth/login/"
    page: str = browser.open(login, timeout=TIMEOUT).read().decode()
    form: dict[str, str] = dict(re.findall(r'<input type="hidden" name="(\w+)" value="([^"]*)"', page))
    form |= {"username": "admin", "password": PASSWORD, "domain": "Default", "next": "/identity/"}
    request: urllib.request.Request = urllib.request.Request(
        login, urllib.parse.urlencode(form).encode(), {"Referer": login}
    )
    reached: str = browser.open(request, timeout=TIMEOUT).url
    if not reached.endswith("/identity/"):
        sys.exit(f"the login ended at {reached}")


def amqp() -> None:
    """Sends and receives over two connections, which the listener gives to different brokers."""
    parameters: pika.URLParameters = pika.URLParameters(f"amqp://openstack:{PASSWORD}@{VIP}/")
    with pika.BlockingConnection(parameters) as sender, pika.BlockingConnection(parameters) as receiver:
        channel: pika.adapters.blocking_connection.BlockingChannel = sender.channel()
        channel.confirm_delivery()
        channel.queue_declare("lab")
        channel.basic_publish("", "lab", b"message")
        if receiver.channel().basic_get("lab", auto_ack=True)[2] != b"message":
            sys.exit("the message did not reach the second connection")


{"load": load, "horizon": horizon, "amqp": amqp}[sys.argv[2]]()
