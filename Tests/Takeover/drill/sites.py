"""What the drill knows of the sites that sites/common-sites sets up."""

from dataclasses import dataclass

from endure.probes import VIPS

HOLDER: str = "ctl1"


@dataclass(frozen=True)
class Site:
    name: str
    nodes: int
    # The units of the old stack. The first is the daemon that exchanges heartbeats.
    programs: tuple[str, ...]
    # KIND:ADDRESS:PORT, with the kinds of clients.py.
    endpoints: tuple[str, ...]
    # A shell pattern for the executable of the service on the nodes.
    service: str = ""
    # The resource agent that stops the service.
    agent: str = ""
    is_fenced: bool = False
    # Haven's timing profile after the takeover; only the sites of the comparison have one.
    profile: str = ""
    # Whether keepalived leaves an address where it is when a node of higher priority returns.
    has_nopreempt: bool = False
    # Seconds between two requests to an endpoint.
    request_interval: float = 0.15

    @property
    def hosts(self) -> tuple[str, ...]:
        return tuple(f"ctl{number}" for number in range(1, self.nodes + 1))

    @property
    def has_pacemaker(self) -> bool:
        return "pacemaker" in self.programs

    @property
    def has_proxy(self) -> bool:
        return "haproxy" in self.programs

    @property
    def has_postgresql(self) -> bool:
        return self.agent == "pgsqlms"

    @property
    def holders(self) -> dict[str, str]:
        """The host of each virtual IP before an event."""
        return dict(zip(sorted({endpoint.split(":")[1] for endpoint in self.endpoints}), self.hosts, strict=False))


VIP: str = VIPS[0]
NGINX: str = "/usr/sbin/nginx"
POSTGRES: str = "/usr/lib/postgresql/*/bin/postgres"
PACEMAKER: tuple[str, ...] = ("corosync", "pacemaker")
# The slowest first, so that it does not run alone at the end.
SITES: tuple[Site, ...] = (
    Site("controllers", 3, (*PACEMAKER, "haproxy"), (f"http:{VIP}:5000", f"writer:{VIP}:3306"), NGINX, is_fenced=True),
    Site("postgresql", 2, PACEMAKER, (f"postgresql:{VIP}:5432",), POSTGRES, "pgsqlms", is_fenced=True),
    Site("kubeadm", 3, ("keepalived", "haproxy"), (f"tls:{VIP}:8443",), NGINX),
    Site("apache", 2, PACEMAKER, (f"http:{VIP}:80",), "/usr/sbin/apache2", "apache"),
    Site("nginx", 2, ("keepalived",), tuple(f"browser:{address}:80" for address in VIPS), NGINX),
    Site("pair", 2, ("keepalived", "haproxy"), (f"http:{VIP}:80",)),
)
# The same two balancers and API servers under each old stack, with default and with tuned timers.
COMPARED_SITES: tuple[Site, ...] = tuple(
    Site(
        name + suffix,
        2,
        (*programs, "haproxy"),
        (f"browser:{VIP}:80",),
        NGINX,
        is_fenced=programs == PACEMAKER,
        profile=profile,
        has_nopreempt=programs != PACEMAKER,
        request_interval=0.05,
    )
    for name, programs in (("vrrp", ("keepalived",)), ("fenced", PACEMAKER))
    for suffix, profile in (("", "lan"), ("-tuned", "fast"))
)
