# Packaging targets, included by the Makefile.
