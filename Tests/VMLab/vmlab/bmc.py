"""A guest's BMC: OpenIPMI's simulator, whose chassis control kills and starts the QEMU process."""

import secrets
import shlex
import subprocess
from pathlib import Path

from . import qemu
from .layout import LOGS, PROGRAM, Node
from .shell import eventually, require, run

# ipmi_sim compares no more than 16 characters.
PASSWORD_BYTES: int = 8
IPMI_PORT: int = 623
EMULATION: str = """\
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr
sel_enable 0x20 100 0x0a
mc_enable 0x20
"""


def start(node: Node) -> None:
    directory: Path = node.directory / "bmc"
    (directory / "state").mkdir(parents=True)
    (directory / "password").write_text(secrets.token_hex(PASSWORD_BYTES))
    (directory / "chassis").write_text(f'#!/bin/sh\nexec {shlex.quote(str(PROGRAM))} chassis {node.name} "$@"\n')
    (directory / "chassis").chmod(0o700)
    (directory / "lan.conf").write_text(_lan_configuration(node, directory / "chassis"))
    (directory / "bmc.emu").write_text(EMULATION)
    _record(node).touch()
    with (LOGS / f"{node.name}.bmc").open("w") as log:
        subprocess.Popen(
            ["ipmi_sim", "-n", "-c", "lan.conf", "-f", "bmc.emu", "-s", "state"],
            cwd=directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
        )
    endpoint: str = f"{node.bmc_address}:{IPMI_PORT}"
    eventually(f"the BMC of {node.name} listens", lambda: require(endpoint in run("ss", "-Hnul"), "its port is closed"))


def password(node: Node) -> str:
    return (node.directory / "bmc/password").read_text()


def power_commands(node: Node) -> list[str]:
    """Every "off", "on" and "reset" that this BMC has received, oldest first."""
    return _record(node).read_text().split()


def chassis_control(node: Node, operation: str, arguments: list[str]) -> None:
    """What ipmi_sim calls: `get NAME...` prints NAME:VALUE lines, `set NAME VALUE...` prints nothing."""
    if operation == "get":
        values: dict[str, object] = {"power": int(qemu.is_on(node)), "boot": "default"}
        for name in arguments:
            print(f"{name}:{values.get(name, 0)}")
        return
    for name, value in zip(arguments[::2], arguments[1::2]):
        if name == "power":
            _switch(node, "off" if value == "0" else "on")
        elif name == "reset":
            _switch(node, "reset")


def _switch(node: Node, command: str) -> None:
    with _record(node).open("a") as record:
        print(command, file=record)
    if command != "on":
        qemu.power_off(node)
    if command != "off":
        qemu.power_on(node)


def _record(node: Node) -> Path:
    return LOGS / f"{node.name}.power"


def _lan_configuration(node: Node, chassis: Path) -> str:
    methods: str = "\n".join(f"    allowed_auths_{level} md5" for level in ("callback", "user", "operator", "admin"))
    return f"""\
name "{node.name}"
set_working_mc 0x20
  startlan 1
    addr {node.bmc_address} {IPMI_PORT}
    priv_limit admin
{methods}
    guid {secrets.token_hex(16)}
  endlan
  chassis_control "{chassis}"
  user 2 true "haven" "{password(node)}" admin 10 md5
"""
