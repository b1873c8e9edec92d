"""A guest's hardware. Its state is in files, because the BMC switches the power from another process."""

import json
import os
import signal
import socket
from pathlib import Path

from .layout import CARDS, LOGS, Node
from .shell import COMMAND_TIMEOUT, Failure, eventually, require, run

QEMU: str = "qemu-system-x86_64"
MEMORY: str = "768M"
KVM_PROBE_TIMEOUT: float = 15
KERNEL_OPTIONS: str = "root=/dev/vda rw console=ttyS0 quiet systemd.show_status=1 net.ifnames=0"
# With fixed addresses QEMU can reuse a program's translated code the next time that it starts.
EMULATION_SPEEDUPS: str = "norandmaps mitigations=off init_on_alloc=0"


def kvm_works(image: Path) -> bool:
    """Whether the kernel gets as far as missing its root disk. On some hosts /dev/kvm opens, yet nothing boots."""
    try:
        console: str = run(
            QEMU, "-accel", "kvm", "-cpu", "host", "-nodefaults", "-display", "none", "-serial", "stdio", "-no-reboot",
            "-m", MEMORY, "-kernel", image / "vmlinuz", "-append", "console=ttyS0 panic=-1",
            timeout=KVM_PROBE_TIMEOUT,
        )
    except Failure:
        return False
    return "Unable to mount root" in console


def define(node: Node, image: Path, repository: Path, accelerator: str) -> None:
    disk: Path = node.directory / "root.qcow2"
    run("qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", image / "root.img", disk)
    command: list[str] = [
        QEMU, "-name", node.name, "-nodefaults", "-display", "none", "-daemonize", "-pidfile", str(_pid_file(node)),
        "-machine", "q35", "-accel", accelerator, "-cpu", "host" if accelerator == "kvm" else "qemu64", "-m", MEMORY,
        "-kernel", str(image / "vmlinuz"), "-initrd", str(image / "initrd.img"),
        "-append", f"{KERNEL_OPTIONS} {EMULATION_SPEEDUPS} systemd.hostname={node.name}",
        "-chardev", f"file,id=console,path={LOGS / node.name}.console,append=on", "-serial", "chardev:console",
        "-qmp", f"unix:{node.directory}/qmp,server=on,wait=off",
        "-device", "virtio-rng-pci",
        "-drive", f"file={disk},if=virtio,format=qcow2",
    ]
    for read_only in (repository, node.directory / "seed.img"):
        command += ["-drive", f"file={read_only},if=virtio,format=raw,readonly=on"]
    for card in CARDS:
        command += ["-netdev", f"tap,id={card},ifname={node.tap(card)},script=no,downscript=no"]
        command += ["-device", f"virtio-net-pci,netdev={card},mac={node.card_mac(card)},romfile="]
    (node.directory / "command.json").write_text(json.dumps(command))


def is_on(node: Node) -> bool:
    """QEMU holds a lock on its PID file for as long as it runs."""
    try:
        with _pid_file(node).open("r+") as file:
            os.lockf(file.fileno(), os.F_TEST, 0)
    except FileNotFoundError:
        return False
    except (BlockingIOError, PermissionError):
        return True
    return False


def power_on(node: Node) -> None:
    if not is_on(node):
        run(*json.loads((node.directory / "command.json").read_text()))


def power_off(node: Node) -> None:
    if is_on(node):
        os.kill(int(_pid_file(node).read_text()), signal.SIGKILL)
        eventually(f"{node.name} is off", lambda: require(not is_on(node), "QEMU still runs"))


def set_cable(node: Node, card: str, plugged: bool) -> None:
    requests: list[dict[str, object]] = [
        {"execute": "qmp_capabilities"},
        {"execute": "set_link", "arguments": {"name": card, "up": plugged}},
    ]
    with socket.socket(socket.AF_UNIX) as monitor:
        monitor.settimeout(COMMAND_TIMEOUT)
        monitor.connect(str(node.directory / "qmp"))
        with monitor.makefile() as lines:
            for request in requests:
                monitor.sendall(json.dumps(request).encode())
                reply: dict[str, object] = next(
                    message for message in map(json.loads, lines) if "return" in message or "error" in message
                )
                require("return" in reply, f"QEMU refused {request}: {reply}")


def _pid_file(node: Node) -> Path:
    return node.directory / "pid"
