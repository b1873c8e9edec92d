"""What both cluster managers are compared by."""

from dataclasses import dataclass, field

NODES: tuple[str, ...] = ("ctl1", "ctl2", "ctl3")
INFINITY: int = 1_000_000
META: tuple[str, ...] = ("resource-stickiness", "priority")

# A resource, a node, and "Started" or "Promoted".
Placement = frozenset[tuple[str, str, str]]
# "start", "stop", "promote" or "demote", a resource, and a node.
Actions = frozenset[tuple[str, str, str]]
ACTIONS: tuple[str, ...] = ("start", "stop", "promote", "demote")
# Words that begin with their kind, such as ("location", "web", "ctl1", "50"). A constraint names the primitives that
# it applies to, so that a release without group objects can be compared too.
Fact = tuple[str, ...]


@dataclass
class State:
    primitives: list[str] = field(default_factory=list)
    groups: dict[str, list[str]] = field(default_factory=dict)
    # The primitive or group of each clone.
    clones: dict[str, str] = field(default_factory=dict)
    promotable: set[str] = field(default_factory=set)
    constraints: dict[str, Fact] = field(default_factory=dict)
    bans: set[tuple[str, str]] = field(default_factory=set)
    # Standby, and each primitive's parameters and effective meta attributes.
    settings: set[Fact] = field(default_factory=set)
    # Each resource, group or clone with a meta attribute that it sets itself; known only of pcs.
    own: set[tuple[str, str]] = field(default_factory=set)

    def members(self, name: str) -> list[str]:
        name = self.clones.get(name, name)
        return self.groups.get(name, [name])

    def group_of(self, primitive: str) -> str | None:
        return next((group for group, members in self.groups.items() if primitive in members), None)

    def clone_of(self, name: str) -> str | None:
        first: str = self.members(name)[0]
        return next((clone for clone in self.clones if first in self.members(clone)), None)

    def facts(self) -> set[Fact]:
        return {
            *(("resource", name) for name in self.primitives),
            *(("group", name, *members) for name, members in self.groups.items()),
            *(("promotable" if name in self.promotable else "clone", name, of) for name, of in self.clones.items()),
            *self.constraints.values(),
            *(("ban", self.members(name)[0], node) for name, node in self.bans),
            *self.settings,
        }
