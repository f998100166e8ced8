#!/usr/bin/env bash
# Writes recorded.txt again: the audit log of a real Apache HDFS after the requests of tools/testing/src/audit/steps.ts.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=$(cd "$here/../../../../.." && pwd)
compat=$project/tools/testing/compat
work=$(mktemp -d)
trap 'cd /; "$compat/apache.sh" down "$work" || true; rm -rf "$work"' EXIT
mkdir "$work/conf"
# Apache's namenode writes the file of metaSave here.
cd "$work"
cat > "$work/conf/log4j.properties" << END
log4j.rootLogger=OFF
log4j.logger.org.apache.hadoop.hdfs.server.namenode.FSNamesystem.audit=INFO,AUDIT
log4j.appender.AUDIT=org.apache.log4j.FileAppender
log4j.appender.AUDIT.File=$work/audit.log
log4j.appender.AUDIT.layout=org.apache.log4j.PatternLayout
log4j.appender.AUDIT.layout.ConversionPattern=%d{ISO8601} %p %c{2}: %m%n
END
mapfile -t settings < <(node "$here/record.mjs" settings)
addresses=$("$compat/apache.sh" up "$work" 1 "${settings[@]}")
rpc=$(sed 's/.*hdfs=hdfs:..\([^ ]*\).*/\1/' <<< "$addresses")
web=$(sed 's/.*http=\(http:[^ ]*\).*/\1/' <<< "$addresses")
node "$here/record.mjs" record "$rpc" "$web" "$work/audit.log" > "$here/recorded.txt"
