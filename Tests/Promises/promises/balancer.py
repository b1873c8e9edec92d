"""Draws edits of the load balancer, and the files that a site syncs or applies."""

from random import Random

from .script import with_input

BACKEND_PORT: int = 8080
BACKEND_SOCKET: str = "/run/app.sock"
PORTS: dict[str, int] = {"api": 5001, "portal": 5002, "images": 5003, "edited": 5004, "applied": 5005}
SYNCED: tuple[str, ...] = ("api", "portal", "images")
ADDRESSES: tuple[str, ...] = (f"127.0.0.1:{BACKEND_PORT}", BACKEND_SOCKET)
GLOBAL_LINES: tuple[str, ...] = (
    "chroot /var/lib/haproxy",
    "daemon",
    "maxconn 400",
    "log /dev/log local0",
    "log /dev/log local1 notice",
    "hard-stop-after 5m",
    "tune.ssl.default-dh-param 2048",
    "lua-prepend-path /etc/haproxy/?.lua",
)
# Some are losses in one release or in all.
PROXY_LINES: tuple[str, ...] = (
    "log global",
    "balance leastconn",
    "option forwardfor",
    "option nolinger",
    "option http-server-close",
    "option logasap",
    "cookie SERVER insert indirect",
    "compression algo gzip",
    "timeout tunnel 1h",
    "http-request set-header X-Port %[dst_port]",
    "http-request set-src req.hdr(x-client) if { req.hdr(x-client) -m found }",
    "tcp-request connection set-src src,ipmask(8)",
    "http-request capture req.hdr(host) len 32",
    "http-request set-priority-class int(1)",
    "http-request deny if { path_beg /admin }",
    "http-response del-header Server",
)
SERVER_OPTIONS: tuple[str, ...] = ("", "", "weight 5", "maxconn 50", "pool-max-conn 5", "tfo")


class Balancer:
    def __init__(self, dice: Random) -> None:
        self._dice: Random = dice

    def configuration(self) -> str:
        """A haproxy.cfg."""
        lines: list[str] = ["global", *self._some(GLOBAL_LINES, 5), "defaults", "  mode http"]
        lines += [f"  timeout {side} 30s" for side in ("connect", "client", "server")]
        for name in self._dice.sample(SYNCED, self._dice.randint(1, 2)):
            lines += [f"listen {name}", f"  bind *:{PORTS[name]}", *self._some(PROXY_LINES, 4)]
            lines.append(f"  server one {self._dice.choice(ADDRESSES)} {self._dice.choice(SERVER_OPTIONS)}")
        return "\n".join(lines)

    def cluster_file(self) -> str:
        """A listener whose rules stand in one value, as on the command line."""
        count: int = self._dice.choice([3, 700])
        rule: str = "redirect location /new/page-& if { path /old/page-& }"
        return (
            f"merge: true\nlisteners:\n  - name: applied\n    bind: '*:{PORTS['applied']}'\n    mode: http\n"
            f"    http-request: \"$(seq {count} | sed 's|.*|{rule}|' | paste -sd';' | sed 's/;/; /g')\"\n"
            f"    servers: [one {ADDRESSES[0]}]"
        )

    def edit(self, listeners: dict[str, list[str]]) -> str:
        if "edited" not in listeners and (not listeners or self._dice.random() < 0.4):
            create: str = f"haven lb listener create edited 'bind=*:{PORTS['edited']}' mode=http"
            return f"{create} && haven lb server add edited one {self._dice.choice(ADDRESSES)}"
        name: str = self._dice.choice(list(listeners))
        server: str = self._dice.choice(listeners[name] or ["one"])
        return "haven lb " + self._dice.choice(
            [
                f"server add {name} two {self._dice.choice(ADDRESSES)}",
                f"server remove {name} {server}",
                f"server set {name} {server} weight {self._dice.randint(1, 9)}",
                f"server drain {name} {server}",
                f"listener set {name} balance={self._dice.choice(['source', 'roundrobin'])}",
                f"listener set {name} timeout-client=2m",
                f"rule add {name} http-request set-header X-Site lab",
                f"listener delete {name}",
            ]
        )

    def _some(self, lines: tuple[str, ...], most: int) -> list[str]:
        return [f"  {line}" for line in self._dice.sample(lines, self._dice.randint(1, most))]


def sync(text: str, flags: str = "") -> str:
    return with_input(f"{{ cat >/run/haproxy.cfg && haven lb sync /run/haproxy.cfg {flags}; }}", text)
