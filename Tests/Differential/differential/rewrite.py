"""Adapts a haproxy.cfg to the lab, line for line, so that line numbers stay valid. Rules are left as they are."""

import ipaddress
import os
import re
from dataclasses import dataclass

from .config import Config, Line, Section, unquote

# Above the ephemeral ports, and unlikely to collide with a wildcard bind.
TRAFFIC_PORT: int = 61001
CHECK_PORT: int = 61002
# Long enough that a busy host fails no check and no request, and that each server is checked only once.
LONG_TIME: str = "60s"
LENGTHENED_TIMEOUTS: frozenset[str] = frozenset("check client connect http-keep-alive http-request server".split())
# Checks that do not speak HTTP get a port of their own, because a server must know which protocol to answer in.
DIALOGUE_CHECKS: tuple[str, ...] = ("ldap-check", "mysql-check", "pgsql-check", "redis-check", "tcp-check")
# The other global settings concern the process and the host: chroot, user, sockets, logs, limits.
KEPT_GLOBALS: re.Pattern[str] = re.compile(r"global|ssl-.*|tune\..*|c(a|rt)-base|(pre)?setenv|h1-.*|\.\w+")
WITH_PORT: re.Pattern[str] = re.compile(r":([\d-]+|\$\{\w+\})$")
# A map from paths to backends that is on the host the file came from.
HOST_MAP: re.Pattern[str] = re.compile(r"(path,map_(?:reg|beg)\()/etc/[^,)]+")


@dataclass(frozen=True)
class Bind:
    address: str
    port: int
    is_tls: bool
    accepts_proxy: bool


def server_address(config: Config, pool: Section, index: int) -> str:
    """Every server of every pool gets its own address, which tells the pool that a proxy chose."""
    number: int = next(number for number, other in enumerate(config.pools) if other is pool)
    return str(ipaddress.IPv4Address("100.64.0.1") + number * 1024 + index)


def has_dialogue_check(pool: Section) -> bool:
    return any(pool.find("option", name) for name in DIALOGUE_CHECKS) and not pool.find("option", "httpchk")


def binds(frontend: Section) -> list[Bind]:
    """Where clients reach a frontend of a rewritten file."""
    result: list[Bind] = []
    for line in frontend.find("bind"):
        for place in line.words[1].split(","):
            host, _, ports = place.rpartition("@")[2].rpartition(":")
            host, ports = host.strip("[]"), os.path.expandvars(ports)
            if host in ("", "*", "0.0.0.0", "::"):
                host = "2001:db8::1" if host == "::" or place.startswith("ipv6@") else "192.0.2.1"
            for port in dict.fromkeys(ports.split("-")):
                result.append(Bind(host, int(port), "ssl" in line.words, "accept-proxy" in line.words))
    return result


def rewrite(config: Config, directory: str) -> str:
    """The file that both proxies get. `directory` has the lab's ca.pem, lab.pem and backends.map."""
    return "".join(
        rewrite_line(config, section, line, directory) + "\n" for section in config.sections for line in section.lines
    )


def backend_map(config: Config) -> str:
    """The text of backends.map: a path for each HTTP backend that no rule names."""
    routes: list[Line] = [line for line in config.lines if line.words[:1] in (["use_backend"], ["default_backend"])]
    named: set[str] = {line.words[1] for line in routes}
    pools: list[Section] = [pool for pool in config.pools if pool.kind == "backend" and pool.is_http]
    return "".join(f"/{pool.name} {pool.name}\n" for pool in pools if pool.name not in named)


def without_host_settings(config: Config) -> str:
    """HAProxy's copy of a rewritten file. Haven's importer gets these lines too, since it does not act on them."""

    def is_kept(section: Section, line: Line) -> bool:
        if section.kind in ("program", "ring", "log-forward"):
            return False
        if section.kind == "global" and line.words:
            return bool(KEPT_GLOBALS.fullmatch(line.words[0]))
        return line.words[:1] != ["log"]

    return "".join(
        (for_haproxy_2_6(line) if is_kept(section, line) else "") + "\n"
        for section in config.sections
        for line in section.lines
    )


def for_haproxy_2_6(line: Line) -> str:
    """Spells `option forwarded` of HAProxy 2.8 as a rule, for IPv4 clients."""
    if line.words[:2] != ["option", "forwarded"]:
        return line.text
    given: list[str] = line.words[2:] or ["proto", "for"]
    values: dict[str, str] = {
        "proto": "%[ssl_fc,iif(https,http)]",
        "host": '"%[req.fhdr(host)]"',
        "by": '"%[dst]:%[dst_port]"' if "by_port" in given else "%[dst]",
        "for": '"%[src]:%[src_port]"' if "for_port" in given else "%[src]",
    }
    header: str = ";".join(f"{name}={value}" for name, value in values.items() if name in given)
    return f"    http-request add-header Forwarded '{header}'"


def rewrite_line(config: Config, section: Section, line: Line, directory: str) -> str:
    tokens: list[str] = list(line.tokens)
    keyword: str = "".join(line.words[:1])
    if keyword in ("ca-base", "crt-base"):
        tokens[1] = directory
    elif keyword == "timeout" and line.words[1] in LENGTHENED_TIMEOUTS:
        tokens[2] = LONG_TIME
    elif keyword == "use_backend":
        tokens[1] = HOST_MAP.sub(rf"\1{directory}/backends.map", tokens[1])
    elif keyword == "bind":
        places: list[str] = [lab_place(place) for place in line.words[1].split(",") if WITH_PORT.search(place)]
        tokens = ["bind", ",".join(places)] + lab_options(config, tokens[2:], directory) if places else []
    elif keyword == "server" and section.kind in ("listen", "backend"):
        index: int = section.find("server").index(line)
        own_port: str = line.words[2].rpartition(":")[2]
        tokens[2] = f"{server_address(config, section, index)}:{TRAFFIC_PORT}"
        tokens[3:] = lab_options(config, tokens[3:], directory, own_port)
        if any("check" in each.words for each in [line, *section.find("default-server")]):
            tokens += ["inter", LONG_TIME]
        if has_dialogue_check(section):
            tokens[3:] = without(tokens[3:], "port") + ["port", str(CHECK_PORT)]
    elif keyword == "default-server" or line.words[:2] in (["http-check", "connect"], ["tcp-check", "connect"]):
        tokens[1:] = lab_options(config, tokens[1:], directory)
    return line.text if tokens == line.tokens else "    " + " ".join(tokens)


def lab_place(place: str) -> str:
    """A bind keeps its address, because all addresses are local in the lab. A host name becomes an address."""
    host, _, ports = place.rpartition(":")
    is_name: bool = bool(re.fullmatch(r"[\w.-]*[g-zG-Z][\w.-]*", host))
    return f"198.18.0.{sum(host.encode()) % 250 + 1}:{ports}" if is_name else place


def without(tokens: list[str], *options: str) -> list[str]:
    """Removes options that have one argument."""
    return [token for previous, token in zip([""] + tokens, tokens) if token not in options and previous not in options]


def lab_options(config: Config, tokens: list[str], directory: str, own_port: str = "") -> list[str]:
    """The options of a bind or server, with the lab's certificates and ports."""
    result: list[str] = without(tokens, "inter", "fastinter", "downinter", "addr", "crl-file", "interface")
    for index, (option, value) in enumerate(zip(result, result[1:])):
        if option == "port":
            result[index + 1] = str(TRAFFIC_PORT if unquote(value) == own_port else CHECK_PORT)
        elif option in ("crt", "crt-list", "ca-file"):
            name, base = ("ca.pem", "ca-base") if option == "ca-file" else ("lab.pem", "crt-base")
            is_relative: bool = not unquote(value).startswith("/") and any(base in line.words for line in config.lines)
            result[index : index + 2] = [option.removesuffix("-list"), name if is_relative else f"{directory}/{name}"]
    return result
