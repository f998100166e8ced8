#!/usr/bin/env bash
# Random policies and requests get the same answers from rfs's engine and from that of Ranger 2.9.
# Usage: ranger_engine.sh [CASES [SEED]]
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java mvn
ranger=$(with_dependencies org.apache.ranger:ranger-plugins-common:2.9.0)
result=$(node "$project/features/ranger/dist/tests/main.js" "${2:-1}" "${1:-300}" \
  java -Duser.timezone=UTC -XX:TieredStopAtLevel=1 -cp "$ranger" "$here/RangerOracle.java")
ok "$result"
