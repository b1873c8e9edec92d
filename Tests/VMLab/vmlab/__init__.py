"""Haven's package on three QEMU guests; see docs/vm-lab.md."""
