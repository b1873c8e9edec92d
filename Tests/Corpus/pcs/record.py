"""Runs each NAME.txt through pcs on an empty CIB file, and writes what it refused and configured to NAME.expected."""

import re
import shlex
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

NODES: tuple[str, ...] = ("ctl1", "ctl2", "ctl3")
TIMEOUT_SECONDS: int = 120
SECONDS: dict[str, int] = {"": 1, "s": 1, "min": 60, "h": 3600}


def pairs(element: Element, kind: str) -> dict[str, str]:
    return {pair.attrib["name"]: pair.attrib["value"] for pair in element.findall(f"{kind}/nvpair")}


def primitive_facts(primitive: Element) -> Iterator[str]:
    name: str = primitive.attrib["id"]
    if primitive.get("class") == "stonith":
        yield f"device {name} {primitive.get('type')}"
        return
    yield f"resource {name} {primitive.get('class')}::{primitive.get('provider')}:{primitive.get('type')}"
    if primitive.get("type") != "IPaddr2":
        yield from (f"parameter {name} {k}={v}" for k, v in pairs(primitive, "instance_attributes").items())
    yield from (f"meta {name} {k}={v}" for k, v in pairs(primitive, "meta_attributes").items())
    for monitor in primitive.findall("operations/op[@name='monitor']"):
        number, unit = re.findall(r"(\d+)(\w*)", monitor.attrib["interval"])[0]
        if monitor.get("role") != "Promoted":
            yield f"monitor {name} {int(number) * SECONDS[unit]}s"


def resource_facts(resources: Element) -> Iterator[str]:
    for primitive in resources.iter("primitive"):
        yield from primitive_facts(primitive)
    for group in resources.iter("group"):
        yield f"group {group.get('id')} {' '.join(each.attrib['id'] for each in group.iter('primitive'))}"
    for clone in resources.iter("clone"):
        meta: dict[str, str] = pairs(clone, "meta_attributes")
        yield f"clone {clone.get('id')} {clone.findall('primitive')[0].get('id')}"
        yield from (f"meta {clone.get('id')} {k}={meta[k]}" for k in ("clone-max", "notify", "promotable") if k in meta)


def constraint_facts(constraint: Element, resources: Element) -> Iterator[str]:
    """Names the member of a group or clone on which Haven stores the constraint (docs/guide/constraints.md)."""

    def member(name: str, position: int = 0) -> str:
        return list(resources.findall(f".//*[@id='{name}']")[0].iter("primitive"))[position].attrib["id"]

    given: dict[str, str] = constraint.attrib
    if references := constraint.findall("resource_set/resource_ref"):
        yield f"{constraint.tag[4:]}-set {' '.join(member(each.attrib['id']) for each in references)}"
    elif constraint.tag == "rsc_location" and "node" in given:
        yield f"location {member(given['rsc'])} {given['node']} {given['score']}"
    elif constraint.tag == "rsc_location":
        yield from (f"rule {member(given['rsc'])} {rule.get('score')}" for rule in constraint)
    elif constraint.tag == "rsc_colocation":
        role: str = given.get("with-rsc-role", "Started")
        primary: str = member(given["with-rsc"], -1 if given["score"] == "INFINITY" else 0)
        yield f"colocation {member(given['rsc'])} with {role} {primary} {given['score']}"
    else:
        first: str = f"{given['first-action']} {member(given['first'], -1)}"
        options: str = f"{given.get('kind', 'Mandatory')} symmetrical={given.get('symmetrical', 'true')}"
        yield f"order {first} then {given['then-action']} {member(given['then'])} {options}"


def facts(configuration: Element) -> Iterator[str]:
    resources: Element = configuration.findall("resources")[0]
    yield from resource_facts(resources)
    for constraint in configuration.findall("constraints/*"):
        yield from constraint_facts(constraint, resources)
    for level in configuration.iter("fencing-level"):
        yield f"level {level.get('index')} {level.get('target')} {level.get('devices')}"
    for node in configuration.iter("node"):
        yield from (f"node {node.get('uname')} {k}={v}" for k, v in pairs(node, "instance_attributes").items())
    yield from (f"property {k}={v}" for k, v in pairs(configuration, "crm_config/cluster_property_set").items())


def record(script: Path, cib: Path) -> list[str]:
    root: Element = ElementTree.fromstring(subprocess.check_output(["cibadmin", "--empty"], timeout=TIMEOUT_SECONDS))
    for number, name in enumerate(NODES, 1):
        ElementTree.SubElement(root.findall("configuration/nodes")[0], "node", id=str(number), uname=name)
    ElementTree.ElementTree(root).write(cib)
    refused: list[str] = []
    for line in script.read_text().splitlines():
        command: list[str] = ["pcs", "-f", str(cib), *shlex.split(line)]
        if subprocess.run(command, stdout=subprocess.DEVNULL, timeout=TIMEOUT_SECONDS, check=False).returncode != 0:
            refused.append(f"refused {line}")
    return sorted([*refused, *facts(ElementTree.parse(cib).findall("configuration")[0])])


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        for path in sorted(Path(__file__).parent.glob("*.txt")):
            path.with_suffix(".expected").write_text("\n".join(record(path, Path(directory, "cib.xml"))) + "\n")
