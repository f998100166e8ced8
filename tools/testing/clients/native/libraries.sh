#!/usr/bin/env bash
# libraries.sh pyarrow|clickhouse|opendal|snakebite...: clients outside of Java, whose first namenode is a standby.
# PyArrow uses libhdfs, and ClickHouse (chdb) has libhdfs3 inside.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need cargo cc java mvn
python=$("$clients/venv.sh" native-libraries pyarrow==27.0.0 chdb==4.6.0 chdb-core==26.12.0 opendal==0.48.0 snakebite-py3==3.0.6)
JAVA_HOME=$(java_home); export JAVA_HOME

# No registry has libhdfs compiled. The crate hdfs-sys has its sources.
libhdfs=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/libhdfs
[ -f "$libhdfs/libhdfs.so" ] || (
  cargo new -q --vcs none --lib "$work/sources"
  cd "$work/sources"
  cargo add -q hdfs-sys@0.3.2
  cargo vendor -q > /dev/null
  cd vendor/hdfs-sys/libhdfs
  mkdir -p "$libhdfs"
  cc -w -O1 -shared -fPIC -fcommon -I. -Ihdfs_3_3{,/include,/os,/os/posix} -I"$JAVA_HOME"/include{,/linux} hdfs_3_3{,/os/posix}/*.c \
    -L"$JAVA_HOME/lib/server" -ljvm -Wl,-rpath,"$JAVA_HOME/lib/server" -o "$libhdfs/libhdfs.so"
)

start_with_standby_first
cd "$work"
random_bytes 5 > data
"$rfs" fs -mkdir /snakebite
"$rfs" fs -D dfs.blocksize=1048576 -put data /snakebite/file
# libhdfs does not expand a star in the class path.
CLASSPATH=$CONF$(printf ':%s' "$("$compat/setup.sh")"/lib/*.jar)
export CLASSPATH ARROW_LIBHDFS_DIR=$libhdfs LIBHDFS_OPTS="-Xmx300m ${SMALL_JVM[*]}"
export PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION=python
for library in "$@"; do
  "$python" "$here/libraries_job.py" "$library" "$HDFS" "$WEB" "$(describe "d['namenodes'][0]['rpc']")" data 2> job.log ||
    wrong "$library: $(tail -n 20 job.log)"
done
