"""Each kind of health check, with the server that answers it."""

import struct
from dataclasses import dataclass

from .check_servers import PORTS, Peer, Script
from .servers import LDAP_RESULT, MYSQL_GREETING

HEAD_END: bytes = b"\r\n\r\n"
HEAD: bytes = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"
GREETING: bytes = struct.pack("<I", len(MYSQL_GREETING)) + MYSQL_GREETING
MYSQL_OK: bytes = b"\7\0\0\2\0\0\0\2\0\0\0"
TLS: str = "ssl verify none"


@dataclass(frozen=True)
class Scenario:
    name: str
    # The lines of the `listen` section, separated by `;`.
    lines: str
    server_options: str
    script: Script


def greet(peer: Peer) -> None:
    """Speaks first, as MySQL, SSH and SMTP servers do."""
    peer.send(b"220 ready\r\n").stay()


def answer(peer: Peer) -> None:
    peer.read(HEAD_END).send(HEAD + b"ok").stay()


def pgsql(code: int) -> Script:
    return lambda peer: peer.read(b"\0\0").send(b"R" + struct.pack(">II", 8, code)).stay()


def tcp_check(*rules: str) -> str:
    return ";".join(["option tcp-check"] + [f"tcp-check {rule}" for rule in rules])


def ping(peer: Peer) -> None:
    peer.read(b"\n").send(b"pong\n").stay()


PING: tuple[str, str] = ("send ping\\n", "expect string pong")

SCENARIOS: list[Scenario] = [
    Scenario("plain", "", "check", greet),
    Scenario("plain-port", "", f"check port {PORTS[1]}", greet),
    Scenario("plain-port-of-ssl-server", "", f"check port {PORTS[1]} {TLS} send-proxy", greet),
    Scenario("ssl", "", f"check {TLS}", lambda peer: peer.tls().stay()),
    Scenario("check-ssl", "", "check check-ssl check-sni a.test verify none", lambda peer: peer.tls().stay()),
    Scenario("ssl-sni", "", f"check {TLS} sni str(a.test) alpn http/1.1", lambda peer: peer.tls().stay()),
    Scenario("send-proxy", "", "check send-proxy", lambda peer: peer.proxy_header().stay()),
    Scenario("send-proxy-v2", "", "check send-proxy-v2", lambda peer: peer.proxy_header().stay()),
    Scenario("send-proxy-ssl", "", f"check send-proxy {TLS}", lambda peer: peer.proxy_header().tls().stay()),
    Scenario("send-proxy-clear", "", f"check send-proxy {TLS} no-check-ssl", lambda peer: peer.proxy_header().stay()),
    Scenario("http-linger", "option httpchk;http-check connect linger", "check", answer),
    Scenario("http", "option httpchk", "check", answer),
    Scenario("http-send-state", "option httpchk;http-check send-state", "check weight 3", answer),
    Scenario("http-get", "option httpchk GET /health", "check", answer),
    Scenario("http-host", "option httpchk;http-check send meth GET ver HTTP/1.1 hdr Host a.test", "check", answer),
    Scenario(
        "http-upgrade",
        "option httpchk;http-check send meth GET ver HTTP/1.1 hdr Host a.test hdr Connection upgrade hdr Upgrade test"
        ";http-check expect status 101",
        "check",
        lambda peer: peer.read(HEAD_END).send(b"HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: test\r\n\r\n").stay(),
    ),
    Scenario("http-1.1-no-host", "option httpchk GET / HTTP/1.1", "check", answer),
    Scenario("http-post", "option httpchk POST /", "check", answer),
    Scenario(
        "http-body",
        "option httpchk;http-check send meth POST body hi",
        "check",
        lambda peer: peer.read(b"hi").send(HEAD + b"ok").stay(),
    ),
    Scenario("http-ssl", "option httpchk", f"check {TLS}", lambda peer: answer(peer.tls())),
    Scenario(
        "http-check-send-proxy",
        "option httpchk",
        f"check port {PORTS[1]} check-send-proxy",
        lambda peer: answer(peer.proxy_header()),
    ),
    Scenario("http-closes", "option httpchk", "check", lambda peer: peer.read(HEAD_END).send(HEAD + b"ok").close()),
    Scenario(
        "http-slow-head",
        "option httpchk",
        "check",
        lambda peer: peer.read(HEAD_END).send(HEAD[:17]).pause().send(HEAD[17:] + b"ok").stay(),
    ),
    Scenario("http-cut-head", "option httpchk", "check", lambda peer: peer.read(HEAD_END).send(HEAD[:17]).close()),
    Scenario(
        "http-interim",
        "option httpchk",
        "check",
        lambda peer: peer.read(HEAD_END).send(b"HTTP/1.1 103 Early Hints\r\n\r\n" + HEAD + b"ok").stay(),
    ),
    Scenario(
        "http-slow-body",
        "option httpchk",
        "check",
        lambda peer: peer.read(HEAD_END).send(HEAD).pause().send(b"ok").stay(),
    ),
    Scenario(
        "http-expect-slow-body",
        "option httpchk;http-check expect string ok",
        "check",
        lambda peer: peer.read(HEAD_END).send(HEAD).pause().send(b"ok").stay(),
    ),
    Scenario("tcp-no-rules", tcp_check(), "check", greet),
    Scenario("tcp-connect", tcp_check("connect"), "check", greet),
    Scenario("tcp-connect-linger", tcp_check("connect linger"), "check", Peer.stay),
    Scenario("tcp-two-ports", tcp_check(*(f"connect port {port}" for port in PORTS)), "check", greet),
    Scenario("tcp-expect", tcp_check("expect string 220"), "check", greet),
    Scenario("tcp-send", tcp_check("send-binary 414d5150"), "check", lambda peer: peer.read().stay()),
    Scenario("tcp-send-expect", tcp_check(*PING), "check", ping),
    Scenario("tcp-linger", tcp_check("connect linger", *PING), "check", ping),
    Scenario("tcp-ssl", tcp_check(*PING), f"check {TLS}", lambda peer: ping(peer.tls())),
    Scenario("tcp-connect-of-ssl-server", tcp_check("connect", *PING), f"check {TLS} send-proxy", ping),
    Scenario("tcp-connect-of-proxy-server", tcp_check("connect", *PING), "check send-proxy", ping),
    Scenario(
        "tcp-connect-default",
        tcp_check("connect default", *PING),
        f"check {TLS} send-proxy",
        lambda peer: ping(peer.proxy_header().tls()),
    ),
    Scenario("tcp-connect-ssl", tcp_check("connect ssl", *PING), "check verify none", lambda peer: ping(peer.tls())),
    Scenario("tcp-ping-then-connect", tcp_check("connect", *PING, f"connect port {PORTS[1]}"), "check", ping),
    Scenario(
        "smtp",
        "option smtpchk",
        "check",
        lambda peer: peer.send(b"220 a\r\n").read(b"\n").send(b"250 a\r\n").read(b"\n").send(b"221 a\r\n").stay(),
    ),
    Scenario("ldap", "option ldap-check", "check", lambda peer: peer.read().send(LDAP_RESULT % 0).stay()),
    Scenario("ldap-refused", "option ldap-check", "check", lambda peer: peer.read().send(LDAP_RESULT % 48).close()),
    Scenario("mysql-greeting", "option mysql-check", "check", lambda peer: peer.send(GREETING).stay()),
    Scenario(
        "mysql-user",
        "option mysql-check user monitor",
        "check",
        lambda peer: peer.send(GREETING).read().send(MYSQL_OK).stay(),
    ),
    Scenario("pgsql-trust", "option pgsql-check user monitor", "check", pgsql(0)),
    Scenario("pgsql-password", "option pgsql-check user monitor", "check", pgsql(3)),
    Scenario("redis", "option redis-check", "check", lambda peer: peer.read(b"PING\r\n").send(b"+PONG\r\n").stay()),
    Scenario("agent", "", f"check agent-check agent-port {PORTS[1]}", lambda peer: peer.send(b"up\n").stay()),
]
