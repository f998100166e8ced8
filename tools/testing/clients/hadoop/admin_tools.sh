#!/usr/bin/env bash
# admin_tools.sh [PATTERN]: runs dfsadmin, haadmin, fsck and getconf of Hadoop and of rfs against the same clusters. Their output
# and exit codes must be equal, except for what docs/reference/dfsadmin.md lists. PATTERN selects commands.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
use_java_for hadoop-admin-tools
classpath=$(CONF=$work jars)
node "$project/tools/testing/dist/admin-tools/main.js" "$work" "${1:-}" java "${SMALL_JVM[@]}" -Xmx400m -Djava.security.manager=allow \
  -cp "$classpath" "$here/SharedShell.java" > "$work/result" || { cat "$work/result" >&2; wrong "the admin tools differ"; }
ok "$(cat "$work/result")"
