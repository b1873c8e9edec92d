"""The harness of `make endure` and `make endure-scale`."""
