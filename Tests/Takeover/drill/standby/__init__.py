"""Compares the forecast for a pair's standby with a real failover; see docs/internals/drill.md."""
