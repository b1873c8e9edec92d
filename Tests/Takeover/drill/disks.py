"""Gives each lab host a file system of its own, which can be filled, write-protected and rolled back."""

import os
from contextlib import suppress
from pathlib import Path

from endure.lab import Lab, execute, must

SIZE: str = "1G"
BLOCK_BYTES: int = 4096


class Disk:
    def __init__(self, lab: Lab, host: str) -> None:
        self._path: Path = lab.root / "disks" / host
        self._snapshot: Path = lab.root / f"{host}.snapshot"
        self._image: Path = lab.root / f"{host}.image"

    def take_snapshot(self) -> None:
        """The host must be off, here and for `roll_back`."""
        self._path.rename(self._snapshot)
        self._path.mkdir()
        must(execute("mkfs.ext4", "-q", "-m0", "-O", "^has_journal", str(self._image), SIZE))
        # Without barriers, a sync does not wait for the disk that all labs share.
        must(execute("mount", "-o", "loop,nobarrier", str(self._image), str(self._path)))

    def roll_back(self) -> None:
        self.set_read_only(False)
        must(execute("find", str(self._path), "-xdev", "-mindepth", "1", "-delete"))
        must(execute("cp", "-aT", str(self._snapshot), str(self._path)))

    def fill(self) -> None:
        assert self._path.is_mount(), "this would fill the computer's disk"
        with open(self._path / "filler", "ab") as file:
            size = os.statvfs(self._path).f_bavail * BLOCK_BYTES
            while size >= BLOCK_BYTES:
                with suppress(OSError):
                    os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, size)
                size //= 2

    def free(self) -> None:
        (self._path / "filler").unlink()

    def set_read_only(self, is_read_only: bool) -> None:
        """A remount would fail while files are open. The attribute stops writes to those too."""
        # The exit code says nothing: links and sockets have no attributes.
        execute("chattr", "-Rf", "+i" if is_read_only else "-i", str(self._path))
        assert os.access(self._path, os.W_OK) != is_read_only

    def read(self, pattern: str) -> dict[str, bytes]:
        """The host's own files below /var/log, also while it is off."""
        return {path.name: path.read_bytes() for path in (self._path / "var/log/.upper").glob(pattern)}

    def remove(self) -> None:
        if self._path.is_mount():
            execute("umount", "--lazy", str(self._path))
