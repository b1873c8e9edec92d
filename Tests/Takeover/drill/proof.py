"""Shows that each kind of harm is noticed, by planting it in a site that Haven runs."""

from endure.faults import drop_rules
from endure.lab import must
from endure.proof import second_owner

from .harm import Harm
from .sites import HOLDER, VIP
from .stage import Stage
from .trial import Observation

RULES: str = drop_rules("table inet proof", output=f"ip daddr {VIP}")
BLOCKED: str = f"nft '{RULES}' && sleep 14 && nft delete table inet proof"
# New connections go past the proxy to a backup, while the session stays.
DIVERTED: str = (
    "nft 'table ip proof { chain output { type nat hook output priority 0;"
    " tcp dport 3306 tcp flags syn dnat to 10.99.0.12:13306; }; }' && sleep 3 && nft delete table ip proof"
)
# For each site: the harms, and the host and the script that cause them. The first is the control.
PLANTED: dict[str, tuple[tuple[str, str, str], ...]] = {
    "postgresql": (
        ("", "client", "sleep 5"),
        ("outage failed cut false_ok", "client", BLOCKED),
        ("lost", "client", f"psql -h {VIP} -U postgres -c 'truncate writes'"),
        ("owners", "ctl2", second_owner(VIP)),
        ("writers", "client", "psql -h ctl2 -U postgres -c 'select pg_promote()'"),
        ("fenced", HOLDER, "haven stonith fence ctl2"),
        ("operator", "ctl2", "systemctl stop havend"),
    ),
    "controllers": (("", "client", "sleep 5"), ("writers", "client", DIVERTED)),
}


def notices(stage: Stage, planted: str, host: str, script: str) -> bool:
    stage.reset(HOLDER)
    harm = Observation(stage).measure(lambda: must(stage.lab.on(host, script)))
    found = harm.exceeds(Harm()) | ({"false_ok"} if harm.false_ok else set())
    is_right = found >= set(planted.split()) if planted else not found
    stage.lab.report(f"{'ok' if is_right else 'WRONG'}: {stage.site.name}, planted {planted or 'nothing'}: {harm}")
    return is_right


def prove(stage: Stage) -> bool:
    outcomes = [notices(stage, *each) for each in PLANTED[stage.site.name]]
    return all(outcomes)
