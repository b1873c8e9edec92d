"""Haven's package on three QEMU guests; see docs/internals/vm-lab.md."""
