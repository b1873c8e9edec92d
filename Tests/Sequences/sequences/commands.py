"""Draws everyday commands that fit a cluster's present state."""

from collections.abc import Callable
from random import Random

from .state import NODES, State

# The defaults for fencing and stickiness differ on purpose.
SITE: tuple[str, ...] = (
    "property set stonith-enabled=false",
    "resource defaults update resource-stickiness=100",
    "resource create disk ocf:pacemaker:Stateful promotable",
    "resource create data ocf:heartbeat:Dummy --group shop",
    "resource create web ocf:heartbeat:Dummy --group shop",
    "resource create front ocf:heartbeat:Dummy --group shop",
    "resource create queue ocf:heartbeat:Dummy",
    "resource create worker ocf:heartbeat:Dummy",
)
GROUPS: tuple[str, ...] = ("shop", "mail")
NEW_NAMES: tuple[str, ...] = ("cache", "cron", "store", "index", "data", "queue")


class Commands:
    """Most commands are valid; the mistakes that remain, such as a name in use, should be refused by both."""

    def __init__(self, seed: int) -> None:
        self._dice: Random = Random(seed)
        self._state: State = State()

    def draw(self, state: State) -> str:
        self._state = state
        weights: dict[Callable[[], str | None], int] = {
            self._create: 8,
            self._delete: 7,
            self._update: 2,
            self._group_add: 8,
            self._group_remove: 5,
            self._ungroup: 2,
            self._clone: 4,
            self._unclone: 3,
            self._location: 10,
            self._colocation: 11,
            self._order: 9,
            self._delete_constraint: 5,
            self._meta: 4,
            self._defaults: 2,
            self._ban: 6,
            self._clear: 4,
            self._disable: 7,
            self._standby: 6,
        }
        while state.primitives:
            if command := self._dice.choices(list(weights), list(weights.values()))[0]():
                return command
        return self._create()

    def _subject(self) -> str:
        """Mostly what the status lists at its top level; sometimes a member."""
        state: State = self._state
        if self._dice.random() < 0.15:
            return self._dice.choice(state.primitives)
        name: str = self._dice.choice(state.primitives)
        return state.clone_of(name) or state.group_of(name) or name

    def _pair(self) -> tuple[str, str] | None:
        one, other = self._subject(), self._subject()
        return None if set(self._state.members(one)) & set(self._state.members(other)) else (one, other)

    def _position(self, group: str) -> str:
        members: list[str] = self._state.groups.get(group, [])
        if not members or self._dice.random() < 0.5:
            return ""
        return self._dice.choice([f" --before {members[0]}", f" --after {self._dice.choice(members)}"])

    def _create(self) -> str:
        name, group = self._dice.choice(NEW_NAMES), self._dice.choice(GROUPS)
        grouped: str = f" --group {group}{self._position(group)}"
        options: list[str] = ["", grouped, grouped, " clone", " --disabled", " meta resource-stickiness=500"]
        return f"resource create {name} ocf:heartbeat:Dummy{self._dice.choice(options)}"

    def _delete(self) -> str:
        name: str = self._subject() if self._dice.random() < 0.2 else self._dice.choice(self._state.primitives)
        return f"resource delete {name}"

    def _update(self) -> str | None:
        name: str = self._dice.choice(self._state.primitives)
        return None if name == "disk" else f"resource update {name} fake={self._dice.choice(['one', 'two', ''])}"

    def _group_add(self) -> str:
        group: str = self._dice.choice(GROUPS)
        return f"resource group add {group} {self._dice.choice(self._state.primitives)}{self._position(group)}"

    def _group_remove(self) -> str | None:
        name: str = self._dice.choice(self._state.primitives)
        group: str | None = self._state.group_of(name)
        return group and f"resource group remove {group} {name}"

    def _ungroup(self) -> str | None:
        return f"resource ungroup {self._dice.choice(list(self._state.groups))}" if self._state.groups else None

    def _clone(self) -> str | None:
        name: str = self._subject()
        return None if name in self._state.clones else f"resource clone {name}"

    def _unclone(self) -> str | None:
        if not self._state.clones:
            return None
        return f"resource unclone {self._dice.choice(self._dice.choice(list(self._state.clones.items())))}"

    def _location(self) -> str:
        verb: str = self._dice.choice(["prefers", "prefers", "avoids"])
        score: str = self._dice.choice(["", "=50", "=170", "=1000"])
        return f"constraint location {self._subject()} {verb} {self._dice.choice(NODES)}{score}"

    def _colocation(self) -> str | None:
        if not (pair := self._pair()):
            return None
        role: str = "Promoted " if pair[1] in self._state.promotable else ""
        score: str = self._dice.choice(["", "", " INFINITY", " -INFINITY", " 130", " -130"])
        return f"constraint colocation add {pair[0]} with {role}{pair[1]}{score}"

    def _order(self) -> str | None:
        if not (pair := self._pair()):
            return None
        action: str = "promote" if pair[0] in self._state.promotable else "start"
        kind: str = self._dice.choice(["", "", " kind=Optional"])
        return f"constraint order {action} {pair[0]} then start {pair[1]}{kind}"

    def _delete_constraint(self) -> str | None:
        if not self._state.constraints:
            return None
        by_id: str = f"constraint delete {self._dice.choice(list(self._state.constraints))}"
        return self._dice.choice([by_id, by_id, f"constraint order remove {self._subject()}"])

    def _meta(self) -> str:
        settings: list[str] = [
            "resource-stickiness=0",
            "resource-stickiness=2000",
            "resource-stickiness=",
            "priority=5",
        ]
        return f"resource meta {self._subject()} {self._dice.choice(settings)}"

    def _defaults(self) -> str:
        return f"resource defaults update resource-stickiness={self._dice.choice([0, 10, 300])}"

    def _ban(self) -> str:
        return f"resource ban {self._subject()} {self._dice.choice(NODES)}"

    def _clear(self) -> str | None:
        if not self._state.bans:
            return None
        name, node = self._dice.choice(sorted(self._state.bans))
        return f"resource clear {self._dice.choice([name, f'{name} {node}', self._subject()])}"

    def _disable(self) -> str:
        disabled: list[str] = sorted(fact[1] for fact in self._state.settings if fact[0] == "disabled")
        if not disabled or self._dice.random() < 0.3:
            return f"resource disable {self._subject()}"
        name: str = self._dice.choice(disabled)
        return f"resource enable {self._state.clone_of(name) or self._state.group_of(name) or name}"

    def _standby(self) -> str:
        node: str = self._dice.choice(NODES)
        return f"node {'un' if ('standby', node) in self._state.settings else ''}standby {node}"
