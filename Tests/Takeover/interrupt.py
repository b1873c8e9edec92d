"""Usage: interrupt.py STEP ARGUMENT...   Runs `haven takeover`, and kills it soon after it has announced that step."""

import random
import re
import subprocess
import sys

LONGEST_DELAY_SECONDS: float = 0.8


def main(step: int, arguments: list[str]) -> int:
    command: list[str] = ["haven", "takeover", *arguments]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            announced: re.Match[str] | None = re.match(r"\[(\d+)/", line)
            if announced is None or int(announced[1]) < step:
                continue
            delay: float = random.uniform(0, LONGEST_DELAY_SECONDS)
            try:
                return process.wait(delay)
            except subprocess.TimeoutExpired:
                process.kill()
                print(f"killed {delay:.2f} s after {line.strip()}")
                return 0
        return process.wait()


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]), sys.argv[2:]))
