"""Progress, as the person who runs the lab sees it."""

import os
import time

# Inherited, so that the clock runs on when the lab enters its namespaces.
_START: float = float(os.environ.setdefault("VM_LAB_START", str(time.monotonic())))


def announce(text: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - _START), 60)
    print(f"{minutes:3}:{seconds:02}  {text}\n", end="", flush=True)


def note(text: str) -> None:
    announce(f"    {text}")
