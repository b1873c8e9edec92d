"""The release check; `.ci/release-check` runs it."""
