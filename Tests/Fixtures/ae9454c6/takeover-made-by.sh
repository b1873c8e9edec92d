#!/bin/bash
# How takeover-journal.json was made, as root in a checkout of ae9454c6 with its programs in PATH:
# takeover-made-by.sh DIRECTORY
# shellcheck disable=SC2034
set -u
LAB=fixture VIP=10.99.0.30 HOSTS=(ctl1 ctl2 ctl3) HOLDER=ctl2
# shellcheck source=/dev/null
. Tests/Takeover/sites/site-keepalived.sh
trap 'haven lab down --lab $LAB' EXIT
site_keepalived
on ctl1 haven takeover "${HOSTS[@]}" &&
  on ctl1 cat /var/lib/haven-takeover/journal.json >"$1/takeover-journal.json"
