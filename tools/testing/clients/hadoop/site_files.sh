#!/usr/bin/env bash
# site_files.sh [COUNT [SEED]]: rfs and Hadoop's Configuration read generated configuration directories. They must find the
# same values, and refuse the same directories.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
count=${1:-300} seed=${2:-1}
export SITE_WORD=word SITE_EMPTY=
node "$here/site_files.mjs" generate "$work/sites" "$count" "$seed"
java -Xmx512m -XX:TieredStopAtLevel=1 -cp "$(CONF=$work jars)" "$here/site_files.java" "$work/sites" "$count" > "$work/hadoop"
node "$here/site_files.mjs" read "$work/sites" "$count" > "$work/rfs"
diff "$work/hadoop" "$work/rfs" >&2 || wrong "other values than Hadoop's, above. To repeat it: site_files.sh $count $seed"
refused=$(grep -c ' refused$' "$work/rfs")
[ $((refused * 4)) -lt "$count" ] || wrong "$refused of $count directories are refused, so too few values were compared"
ok "$count directories are read as Hadoop reads them: $(grep -c = "$work/rfs") values, and $refused refusals"
