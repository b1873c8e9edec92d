"""Compares Haven with the programs that it replaces, under the same faults."""
