"""Writes xml/NAME.xml and index.json for cases.toml, with pcs and crm_simulate. Neither touches a running cluster."""

import json
import os
import shlex
import shutil
import subprocess
import tempfile
import tomllib
from pathlib import Path
from xml.etree import ElementTree

HERE: Path = Path(__file__).resolve().parent
NODES: tuple[str, ...] = ("ash", "elm", "oak")
FENCING: tuple[str, ...] = (
    "stonith create pdu fence_apc_snmp ip=192.0.2.9 pcmk_host_map=ash:1;elm:2;oak:3",
    "constraint location pdu prefers elm=1 oak=2",
)
TIMEOUT_SECONDS: int = 120
# A promotion can need a second transition.
SETTLING_TRANSITIONS: int = 2
# These change with every recording, or say only which function wrote an element.
NOISE: tuple[str, ...] = ("cib-last-written", "crm-debug-origin", "exec-time", "last-rc-change", "queue-time")


def run(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=TIMEOUT_SECONDS).stdout


def take(step: str, cib: Path) -> None:
    words: list[str] = shlex.split(step)
    if step == "settle":
        for _ in range(SETTLING_TRANSITIONS):
            run("crm_simulate", "--xml-file", cib, "--in-place")
    elif step == "lose quorum":
        cib.write_text(cib.read_text().replace('have-quorum="1"', 'have-quorum="0"'))
    elif words[0] == "pcs":
        run("pcs", "-f", cib, *words[1:], *(["--no-default-ops"] if "create" in words else []))
    else:
        run("crm_simulate", "--xml-file", cib, "--save-input", cib, *words)


def build_site(commands: str, cib: Path) -> None:
    root: ElementTree.Element = ElementTree.fromstring(run("cibadmin", "--empty"))
    root.set("have-quorum", "1")
    root.set("dc-uuid", "2")
    for number, name in enumerate(NODES, 1):
        ElementTree.SubElement(root.findall("configuration/nodes")[0], "node", id=str(number), uname=name)
    ElementTree.ElementTree(root).write(cib)
    take(" ".join(f"--node-up {name}" for name in NODES), cib)
    for line in [*FENCING, *commands.splitlines()]:
        take(f"pcs {line}", cib)
    take("settle", cib)


def save(cib: Path, path: Path) -> None:
    root: ElementTree.Element = ElementTree.parse(cib).getroot()
    for element in root.iter():
        for name in NOISE:
            element.attrib.pop(name, None)
    ElementTree.indent(root)
    path.write_text(ElementTree.tostring(root, encoding="unicode").replace(" />", "/>") + "\n")


def outcome(path: Path) -> dict[str, object]:
    result: ElementTree.Element = ElementTree.fromstring(
        run("crm_simulate", "--xml-file", path, "--simulate", "--output-as=xml")
    )
    return {
        "name": path.stem,
        "actions": [action.attrib for action in result.findall("actions/*")],
        "final": [
            {"id": each.get("id"), "role": each.get("role"), "nodes": [node.get("name") for node in each]}
            for each in result.findall("revised_cluster_status/resources//resource")
        ],
    }


def main() -> None:
    plan: dict = tomllib.loads((HERE / "cases.toml").read_text())
    index: list[str] = []
    with tempfile.TemporaryDirectory() as directory:
        os.environ.update(CIB_shadow_dir=directory, LC_ALL="C")
        for site, commands in plan["sites"].items():
            build_site(commands, Path(directory, site))
        for name, (site, *steps) in plan["cases"].items():
            cib: Path = Path(shutil.copy(Path(directory, site), Path(directory, "case.xml")))
            for step in steps:
                take(step, cib)
            save(cib, HERE / f"xml/{name}.xml")
            index.append(json.dumps(outcome(HERE / f"xml/{name}.xml")))
    (HERE / "index.json").write_text("[\n" + ",\n".join(index) + "\n]\n")


if __name__ == "__main__":
    main()
