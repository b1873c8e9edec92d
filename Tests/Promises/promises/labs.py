"""Spreads scripts over several lab clusters that run side by side."""

from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, wait
from pathlib import Path
from queue import SimpleQueue

from endure.lab import INTERRUPTED, SetupError
from sequences.state import NODES

from .site import Site


class Labs:
    def __init__(self, directory: Path, count: int) -> None:
        self._directory: Path = directory
        self._count: int = count

    def run(
        self, name: str, programs: Path, seeds: list[int], work: Callable[[int, Site], None], upgrade: Path | None = None
    ) -> None:
        """With `upgrade`, all nodes but the last run those programs. A lab that fails does not stop the others."""
        count: int = min(self._count, len(seeds))
        # Some scripts take far longer than others. None ends a lab.
        pending: SimpleQueue[int | None] = SimpleQueue()
        for each in [*seeds, *[None] * count]:
            pending.put(each)

        def run_share(index: int) -> None:
            # With the process ID, a lab's name must fit into 12 characters.
            site: Site = Site(f"{name}{index}x", programs, self._directory)
            try:
                site.set_up()
                if upgrade:
                    for node in NODES[:-1]:
                        site.upgrade(node, upgrade)
                while (seed := pending.get()) is not None:
                    if INTERRUPTED.is_set():
                        return
                    try:
                        work(seed, site)
                    except SetupError as error:
                        raise SetupError(f"script {seed}: {error}") from error
            finally:
                site.control("down")

        with ThreadPoolExecutor(self._count) as pool:
            shares: list[Future[None]] = [pool.submit(run_share, index) for index in range(count)]
            try:
                wait(shares)
            except KeyboardInterrupt:
                INTERRUPTED.set()
                raise
        for share in shares:
            share.result()
