"""Finds the targets that a filter needs before anything is built, by reading the tests' names from their sources."""

import re
from collections.abc import Iterator
from pathlib import Path

FENCE_AGENTS: str = "fence_haven_ipmi fence_haven_redfish"
NODE: str = f"haven havend haven-proxy haven-guard {FENCE_AGENTS}"
# The programs that a module's tests start.
PROGRAMS: dict[str, str] = {
    "ClusterAgentTests": "haven-proxy",
    "DifferentialTests": NODE,
    "FenceRunnerTests": FENCE_AGENTS,
    "GuardTests": "haven-guard",
    "IntegrationTests": f"{NODE} haven-lab manpages",
    "LabTests": f"{NODE} haven-lab",
    "PacemakerCIBTests": "oracle",
    "PackagingTests": f"{NODE} haven-lab manpages",
    "ProxyTests": "haven-proxy",
}
DECLARATION: re.Pattern[str] = re.compile(
    r"^(?P<indent> *)(?P<attribute>@Test\b)?(?:@\w+ |\w+ | )*?"
    r"(?:(?:struct|class|enum|actor|extension) (?P<type>[\w.]+)|func\s+(?P<function>`[^`]+`|\w+))|^ *(?P<test>@Test\b)",
    re.MULTILINE,
)


def declared_tests(module: str, source: str) -> Iterator[str]:
    """Identifiers without their argument labels. The indentation gives the nesting."""
    scopes: dict[int, str] = {}
    is_test: bool = False
    for found in DECLARATION.finditer(re.sub(r'(?s)""".*?"""', "", source)):
        is_test = is_test or bool(found["test"] or found["attribute"])
        if found["test"]:
            continue
        scopes = {indent: name for indent, name in scopes.items() if indent < len(found["indent"])}
        if found["type"]:
            scopes[len(found["indent"])] = found["type"].replace(".", "/")
        elif is_test:
            is_test = False
            yield f"{module}.{'/'.join([*scopes.values(), found['function']])}"


def all_declared_tests(root: Path) -> set[str]:
    files = ((module.name, file) for module in root.glob("Tests/*/*Tests") for file in module.rglob("*.swift"))
    return {test for module, file in files for test in declared_tests(module, file.read_text())}


def without_labels(test: str) -> str:
    return test.rpartition("(")[0]


def needed_targets(tests: set[str], pattern: re.Pattern[str]) -> list[str]:
    # Argument labels are not read, so a filter that may name them needs every module.
    matches_all: bool = ":" in pattern.pattern.replace("(?:", "")
    modules: set[str] = {test.split(".")[0] for test in tests if matches_all or pattern.search(test + "()")}
    return sorted(modules.union(*(PROGRAMS.get(module, "").split() for module in modules)))
