"""Divides the tests into jobs, one process each, and decides which may run at the same time."""

import enum
import re
from collections import Counter
from dataclasses import dataclass


class Kind(enum.Enum):
    # Virtual time only. Runs at the lowest priority and fills the processors while the others wait.
    COMPUTE = enum.auto()
    # Real processes and deadlines; mostly waits.
    WAIT = enum.auto()


# Modules that need no more than a processor.
COMPUTE_MODULES: frozenset[str] = frozenset(
    """AlertingTests ArbiterTests BalancingTests ByteRegexTests BytesTests ClusterConfigTests ClusterModelTests
    ConsensusTests CryptographyTests FenceProtocolTests FuzzingTests HAProxyConfigTests HTTP1Tests HTTP2Tests
    KeepalivedConfigTests NodeCoreTests OCFTests PacemakerCIBTests PlacementTests PrimitivesTests ProxyProtocolTests
    RecoveryTests RuleLanguageTests RulesTests ServicesTests SimulationTests StatisticsTests TidyTests TimelineTests
    TransportCoreTests XMLTests""".split()
)

# Modules that take too long for one process: each suite is a job.
SPLIT_MODULES: frozenset[str] = frozenset(
    """ClusterAgentTests FenceRunnerTests HavenCommandsTests IntegrationTests LabTests PackagingTests ProxyTests
    ResourceRunnerTests SimulationTests""".split()
)

# Most suites of these take less time than the test program needs to start, so several share a process.
BATCHED_MODULES: frozenset[str] = frozenset({"ClusterAgentTests", "HavenCommandsTests", "SimulationTests"})
SUITES_PER_BATCH: int = 8

# The lab suites are nested in this one.
LAB_SUITE: str = "IntegrationTests.IntegrationTests"


@dataclass(frozen=True)
class Job:
    """Tests whose identifiers begin with `prefix`; in a batch, that of its first suite."""

    prefix: str
    kind: Kind
    tests: tuple[str, ...]
    # As few as possible: Swift Testing matches each one against every test of the program.
    filters: tuple[str, ...]
    further_suites: int = 0

    @property
    def name(self) -> str:
        first: str = self.prefix.rstrip("./").replace(LAB_SUITE + "/", "IntegrationTests.")
        return f"{first} and {self.further_suites} more" if self.further_suites else first


def job_prefix(test: str) -> str:
    """The prefix of the job that runs a test, given as `Module.Suite/Nested/function()`."""
    module: str = test.split(".", 1)[0]
    if module not in SPLIT_MODULES:
        return module + "."
    suite: re.Match[str] | None = re.match(rf"{re.escape(LAB_SUITE)}/\w+/|\w+\.\w+/", test)
    return suite.group() if suite else test


def plan(tests: list[str], built: list[str], slow_first: list[str]) -> list[Job]:
    """The jobs in starting order: long ones first, so that none of them is left running alone at the end."""
    groups: dict[str, list[str]] = {}
    for test in tests:
        groups.setdefault(job_prefix(test), []).append(test)
    sizes: Counter[str] = Counter(map(job_prefix, built))
    jobs: list[Job] = []
    for prefix, members in groups.items():
        kind: Kind = Kind.COMPUTE if prefix.split(".")[0] in COMPUTE_MODULES else Kind.WAIT
        is_shared: bool = any(other != prefix and other.startswith(prefix) for other in sizes)
        is_whole: bool = len(members) == sizes[prefix] and not is_shared
        jobs.append(Job(prefix, kind, tuple(members), (prefix,) if is_whole else tuple(members)))
    jobs = batched(jobs, slow_first)
    rank: dict[str, int] = {name: index for index, name in enumerate(slow_first)}
    return sorted(jobs, key=lambda job: (rank.get(job.name, len(rank)), not job.prefix.startswith(LAB_SUITE), job.name))


def batched(jobs: list[Job], slow: list[str]) -> list[Job]:
    result: list[Job] = []
    short: dict[str, list[Job]] = {}
    for job in sorted(jobs, key=lambda job: job.name):
        module: str = job.prefix.split(".")[0]
        if module in BATCHED_MODULES and job.name not in slow:
            short.setdefault(module, []).append(job)
        else:
            result.append(job)
    for suites in short.values():
        for start in range(0, len(suites), SUITES_PER_BATCH):
            batch: list[Job] = suites[start : start + SUITES_PER_BATCH]
            tests: tuple[str, ...] = tuple(test for job in batch for test in job.tests)
            filters: tuple[str, ...] = tuple(text for job in batch for text in job.filters)
            result.append(Job(batch[0].prefix, batch[0].kind, tests, filters, len(batch) - 1))
    return result
