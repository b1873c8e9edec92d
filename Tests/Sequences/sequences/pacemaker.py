"""Runs pcs and crm_simulate on CIB files, without a cluster."""

import hashlib
import importlib
import multiprocessing
import os
import sys
from multiprocessing.process import BaseProcess
from pathlib import Path
from types import ModuleType
from typing import NamedTuple
from xml.etree import ElementTree
from xml.etree.ElementTree import Element, SubElement

from endure.lab import Result, SetupError, execute, must

from .state import ACTIONS, INFINITY, META, NODES, Actions, Fact, Placement, State

EMPTY: str = (
    "<configuration><crm_config/><nodes>"
    + "".join(f'<node id="{number}" uname="{node}"/>' for number, node in enumerate(NODES, 1))
    + "</nodes><resources/><constraints/>"
    # Haven's default, which stored clusters rely on.
    + '<rsc_defaults><meta_attributes id="defaults"><nvpair id="interleave" name="interleave" value="true"/>'
    + "</meta_attributes></rsc_defaults></configuration>"
)
ROOT: str = (
    '<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" epoch="1" num_updates="0" admin_epoch="0" '
    'have-quorum="1" dc-uuid="1">{}<status/></cib>'
)
PCS_SECONDS: int = 120
# A start, its promotion, and what follows the promoted instance may each need a transition.
MOST_TRANSITIONS: int = 4
# The scores that ocf:pacemaker:Stateful sets.
PROMOTION_SCORES: dict[str, str] = {"Started": "5", "Promoted": "10"}


def _run_pcs(arguments: list[str], output: Path) -> Result:
    """Forks after importing pcs, because the import takes ten times as long as a command."""
    try:
        application: ModuleType = importlib.import_module("pcs.app")
    except ImportError:
        raise SetupError("pcs is missing: apt-get install --no-install-recommends pcs") from None

    def child() -> None:
        with output.open("w") as sys.stderr, open(os.devnull, "w") as sys.stdout:
            application.main(arguments)

    process: BaseProcess = multiprocessing.get_context("fork").Process(target=child, daemon=True)
    process.start()
    process.join(PCS_SECONDS)
    if process.exitcode is None:
        raise SetupError(f"pcs {' '.join(arguments)} did not end within {PCS_SECONDS} s")
    return Result(["pcs", *arguments], process.exitcode, "", output.read_text())


def pcs(configuration: str, command: str, directory: Path) -> tuple[Result, str]:
    """The result of a command, and the configuration section after it."""
    file: Path = directory / "pcs.xml"
    file.write_text(ROOT.format(configuration))
    result: Result = _run_pcs(["-f", str(file), *command.split()], directory / "pcs.log")
    section: Element = ElementTree.parse(file).getroot().findall("configuration")[0]
    for element in section.iter():
        element.text = element.tail = None
    for operations in section.iter("operations"):
        operations.clear()
    return result, ElementTree.tostring(section, encoding="unicode").replace('"', "'")


def read(configuration: str) -> State:
    root: Element = ElementTree.fromstring(configuration)
    state: State = State()
    for resource in root.findall("resources/*"):
        _read_resource(resource, {}, state)
    for node in root.findall("nodes/node"):
        if _pairs(node, "instance_attributes").get("standby") == "on":
            state.settings.add(("standby", node.attrib["uname"]))
    for constraint in root.findall("constraints/*"):
        given: dict[str, str] = constraint.attrib
        if given["id"].startswith("cli-ban-"):
            state.bans.add((given["rsc"], given["node"]))
        else:
            state.constraints[given["id"]] = _constraint(given, state)
    return state


def _pairs(element: Element, path: str) -> dict[str, str]:
    return {pair.attrib["name"]: pair.attrib["value"] for pair in element.findall(f"{path}/nvpair")}


def _read_resource(element: Element, inherited: dict[str, str], state: State) -> None:
    name, meta = element.attrib["id"], inherited | _pairs(element, "meta_attributes")
    state.own.update((name, key) for key in _pairs(element, "meta_attributes"))
    children: list[Element] = [child for child in element if child.tag in ("group", "primitive")]
    for child in children:
        _read_resource(child, meta, state)
    if element.tag == "group":
        state.groups[name] = [child.attrib["id"] for child in children]
    elif element.tag == "clone":
        state.clones[name] = children[0].attrib["id"]
        if meta.get("promotable") == "true":
            state.promotable.add(name)
    else:
        state.primitives.append(name)
        state.settings.update(("parameter", name, *pair) for pair in _pairs(element, "instance_attributes").items())
        state.settings.update(("meta", name, key, meta[key]) for key in META if key in meta)
        if meta.get("target-role") == "Stopped":
            state.settings.add(("disabled", name))


def _constraint(given: dict[str, str], state: State) -> Fact:
    if "first" in given:
        first, then = state.members(given["first"])[-1], state.members(given["then"])[0]
        return ("order", given["first-action"], first, given["then-action"], then, given.get("kind", "Mandatory"))
    score: int = int(given["score"].replace("INFINITY", str(INFINITY)))
    resource: str = state.members(given["rsc"])[0]
    if "node" in given:
        return ("location", resource, given["node"], str(score))
    primary: str = state.members(given["with-rsc"])[-1 if score == INFINITY else 0]
    return ("colocation", resource, given.get("with-rsc-role", "Started"), primary, str(score))


class Outcome(NamedTuple):
    placement: Placement
    # Those of all transitions up to this one.
    actions: Actions


def outcomes(
    configuration: str, current: Placement, directory: Path, favoured: Placement = frozenset(), bonus: int = 0
) -> list[Outcome]:
    """What runs after each transition. The `favoured` nodes score `bonus` points more."""
    results: list[Outcome] = []
    state: State = read(configuration)
    while len(results) < MOST_TRANSITIONS:
        cib: Element = ElementTree.fromstring(ROOT.format(configuration))
        _add_status(cib, current)
        for name, node, role in sorted(favoured):
            attributes: dict[str, str] = {
                "id": f"bonus-{name}-{node}",
                "rsc": state.clone_of(name) or name,
                "node": node,
                "score": str(bonus),
            }
            SubElement(cib.findall("configuration/constraints")[0], "rsc_location", attributes, role=role)
        result: Outcome = _simulate(cib, directory)
        if results and result.placement == current:
            break
        current = result.placement
        results.append(Outcome(current, result.actions | results[-1].actions if results else result.actions))
    return results


def _add_status(cib: Element, current: Placement) -> None:
    primitives: dict[str, Element] = {element.attrib["id"]: element for element in cib.iter("primitive")}
    for number, node in enumerate(NODES, 1):
        online: dict[str, str] = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
        status: Element = SubElement(cib.findall("status")[0], "node_state", online, id=str(number), uname=node)
        transient: Element = SubElement(status, "transient_attributes", id=str(number))
        attributes: Element = SubElement(transient, "instance_attributes", id=f"status-{number}")
        history: Element = SubElement(SubElement(status, "lrm", id=str(number)), "lrm_resources")
        for name, primitive in primitives.items():
            role: str = next((role for *place, role in current if place == [name, node]), "Stopped")
            operation: str = {"Stopped": "stop", "Started": "start", "Promoted": "promote"}[role]
            entry: dict[str, str] = {
                "id": f"{name}_last_0",
                "operation": operation,
                "operation_key": f"{name}_{operation}_0",
                "transition-key": "1:1:0:0",
                "transition-magic": "0:0;1:1:0:0",
                "call-id": "1",
                "rc-code": "0",
                "op-status": "0",
                "interval": "0",
                "op-digest": _digest(primitive),
            }
            SubElement(SubElement(history, "lrm_resource", primitive.attrib), "lrm_rsc_op", entry)
            if primitive.get("type") == "Stateful" and role != "Stopped":
                score: dict[str, str] = {"name": f"master-{name}", "value": PROMOTION_SCORES[role]}
                SubElement(attributes, "nvpair", score, id=f"score-{name}-{number}")


def _digest(primitive: Element) -> str:
    """Pacemaker restarts a resource whose history lacks the digest of its parameters."""
    pairs: str = "".join(
        f' {name}="{value}"' for name, value in sorted(_pairs(primitive, "instance_attributes").items())
    )
    return hashlib.md5(f" <parameters{pairs}/>\n".encode()).hexdigest()


def _simulate(cib: Element, directory: Path) -> Outcome:
    file: Path = directory / "simulated.xml"
    ElementTree.ElementTree(cib).write(file)
    options: list[str] = ["--simulate", "--xml-file", str(file), "--output-as=xml"]
    result: Result = execute("env", f"CIB_shadow_dir={directory}", "/usr/sbin/crm_simulate", *options)
    # Actions that wait for each other are left undone, and the result shows that.
    if "An invalid transition was produced" not in result.stdout:
        must(result)
    root: Element = ElementTree.fromstring(result.stdout)
    placement: Placement = frozenset(
        (
            resource.attrib["id"].split(":")[0],
            node.attrib["name"],
            resource.attrib["role"].replace("Unpromoted", "Started"),
        )
        for resource in root.findall("revised_cluster_status/resources//resource")
        for node in resource.findall("node")
    )
    actions: Actions = frozenset(
        (action.attrib["op"], action.attrib["resource"].split(":")[0], action.attrib["node"])
        for action in root.findall("transition/rsc_action")
        if action.attrib["op"] in ACTIONS
    )
    return Outcome(placement, actions)
