#!/usr/bin/env bash
# shell.sh [VARIANT [COMMAND...]]: starts a cluster of variants_lib.sh, and runs the command or a shell, for experiments by hand.
# There, `hosts` is hosts.sh, as in `hosts vanish node1; hosts on client rfs doctor`. The hosts are removed afterwards.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/hosts_lib.sh"
source "$here/variants_lib.sh"

start_variant "${1:-plain}"
[ $# -gt 1 ] || set -- plain bash
export clients
export -f hosts
PATH=$(dirname "$rfs"):$PATH "${@:2}"
