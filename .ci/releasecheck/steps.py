"""What a release must pass besides CI."""

from dataclasses import dataclass
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Step:
    name: str
    # The arguments of each call of make; the first is the target.
    calls: list[list[str]]
    # A lab exits with 2 if it cannot be set up, for example without its outside data.
    is_lab: bool = False
    # Such a benchmark exits with 1 only if it has measured everything and missed a goal for speed.
    has_goals: bool = False
    # For a step that has goals beside its checks: a pattern for the end of an output that lists only missed goals.
    only_goals: str | None = None


def plain(*targets: str, is_lab: bool = False, has_goals: bool = False) -> list[Step]:
    return [Step(target, [[target]], is_lab, has_goals) for target in targets]


def all_steps() -> list[Step]:
    parsers: list[str] = sorted(path.name for path in (ROOT / "Tests/Tools/FuzzingTests/Corpus").iterdir())
    return [
        *plain("incremental-build", "model", "test-long", "chaos", "asan", "tsan"),
        Step("fuzz", [["fuzz", f"PARSER={parser}"] for parser in parsers]),
        *plain("simulate", "planted-bugs", "partitions", "oracle"),
        Step("upgrade-test", [["upgrade-test", "CONFIGURATION=release"]]),
        *plain("promises", "package"),
        Step("lab", [["lab", "CONFIGURATION=release"]]),
        Step("lab-fast", [["lab", "CONFIGURATION=release", "PROFILE=fast"]]),
        *plain("rpm-test", "vm-lab", is_lab=True),
        Step("vm-lab-13", [["vm-lab", "DEBIAN=13"]], is_lab=True),
        *plain("openstack-lab", "takeover-lab", "database-lab", "sync-lab", is_lab=True),
        *plain("agent-environment", "state-lifetimes", is_lab=True),
        *plain("container-lab", "kolla-lab", "ecmp-lab", is_lab=True),
        Step("storage-lab", [["storage-lab", f"EVENT={event}"] for event in ("primary", "secondary", "stale")], True),
        *plain("endure", "endure-scale", "endure-memory", "endure-prove", is_lab=True),
        # Resource and fence agents run at the host's speed, so both stacks are measured here, one site at a time.
        Step(
            "drill",
            [["drill", "EVENTS=@holder", "JOBS=2", "BASELINE=.build-drill/old-stack.jsonl"]],
            is_lab=True,
            only_goals=r"(Known limits: \d+); nothing else failed",
        ),
        *plain("drill-prove", "drill-standby", is_lab=True),
        Step("soak", [["soak"]], only_goals=r"VERDICT: NOT GOOD\n(  \w+: the idle .*\n)+(?!  )"),
        *plain("bench-lb", "bench-changes", "bench-scrape", "bench-heartbeat", has_goals=True),
        *plain("bench-instructions", "bench-detection", "bench-placement"),
    ]
