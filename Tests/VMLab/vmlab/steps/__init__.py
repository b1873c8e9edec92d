"""The steps in the order in which they run. Each leaves a healthy cluster behind; its docstring is its title."""

from collections.abc import Callable

from . import failures, firewall, maintenance, service, setup, vrf

Step = Callable[[], None]

# Every run begins with these.
SETUP: dict[str, Step] = {"install": setup.install, "cluster": setup.create_cluster}

CHECKS: dict[str, Step] = {
    "vip": service.vip,
    "listener": service.listener,
    "systemd-resource": service.systemd_resource,
    "operator": service.operator,
    "firewalld": firewall.firewalld,
    "ruleset": firewall.ruleset,
    "vrf": vrf.vrf,
    "failover-test": maintenance.failover_test,
    "restart": maintenance.restart,
    "reboot": maintenance.reboot,
    "upgrade": maintenance.upgrade,
    "stop-all": maintenance.stop_all,
    "power-off": failures.power_off,
    "hang": failures.hang,
    "watchdog": failures.watchdog,
}
