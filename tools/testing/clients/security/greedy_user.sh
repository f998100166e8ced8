#!/usr/bin/env bash
# greedy_user.sh [SECONDS [NAMENODES]]: one ordinary user with a small quota attacks every port with deep paths, large attributes and
# responses that she never reads. Another user must be served, and the namenodes' memory and disks must stay bounded.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
node "$project/tools/testing/dist/tenants/main.js" "$work" "${1:-600}" "${2:-1}" || wrong "one user has disturbed the cluster"
ok "the other user was served, and memory and disk stayed bounded"
