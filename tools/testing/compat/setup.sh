#!/bin/bash
# Brings Apache Hadoop 3.4.3 (jars, test jars, test resources) into the cache directory and compiles the stand-in.
# Needs Java 25 and Maven. Prints the cache directory. Does nothing the second time.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=${RFS_COMPAT_CACHE:-$HOME/.cache/rfs-compat}
for program in java javac mvn; do
  command -v $program > /dev/null || { echo "$program is not installed: Apache Hadoop needs Java 25 and Maven" >&2; exit 1; }
done
# Two scripts may call this at the same time.
mkdir -p "$cache"
exec 9> "$cache/lock"
flock 9
stamp=$(cat "$here/pom.xml" "$here"/java/*/*.java "$here"/java/*/*/*/*/*.java | sha256sum | cut -c1-16)
if [ "$(cat "$cache/stamp" 2>/dev/null)" != "$stamp" ]; then
  # The jars of another version must not stay in the class path.
  rm -rf "${cache:?}"/{lib,res,out,src}
  mkdir -p "$cache/lib" "$cache/res" "$cache/out" "$cache/conf"
  cp "$here/pom.xml" "$cache/pom.xml"
  (cd "$cache" && mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib) >&2
  for a in hadoop-hdfs hadoop-common; do
    (cd "$cache" && mvn -q -B dependency:copy -Dartifact=org.apache.hadoop:$a:3.4.3:jar:test-sources -DoutputDirectory=src) >&2
    (cd "$cache/res" && jar xf "../src/$a-3.4.3-test-sources.jar" && rm -rf org log4j.properties)
  done
  # Tests write their settings for TLS beside their classes, so those must not be in a jar.
  (cd "$cache/res" && jar xf ../lib/hadoop-hdfs-3.4.3-tests.jar org)
  printf 'log4j.rootLogger=OFF\n' > "$cache/conf/log4j.properties"
  mapfile -t sources < <(find "$here/java" -name '*.java')
  # run.sh loads these classes with Java 17.
  javac --release 17 -proc:none -nowarn -Xlint:none -cp "$cache/lib/*" -d "$cache/out" "${sources[@]}" 2> >(grep -v '^Note' >&2)
  echo "$stamp" > "$cache/stamp"
fi
# TestHDFSCLI is one test, so a single case that cannot pass would hide all others (docs/reference/compatibility.md).
cases='<description>(printTopology|rollEdits|finalizeUpgrade)'
if grep -qE "$cases" "$cache/res/testHDFSConf.xml"; then sed -Ei "/$cases/,/<test>/d" "$cache/res/testHDFSConf.xml"; fi
# Hadoop's native library (checksums, file calls, ISA-L), which production clusters have. Apache's jars lack it, so it comes from Trino's.
if [ ! -d "$cache/native" ] && [ "$(uname -m)" = x86_64 ]; then
  mkdir -p "$cache/native.new"
  (cd "$cache/native.new" && mvn -q -B dependency:copy -Dartifact=io.trino.hadoop:hadoop-apache:3.4.3-1 -DoutputDirectory=. &&
    jar xf hadoop-apache-*.jar nativelib/Linux-amd64/libhadoop.so && mv nativelib/*/libhadoop.so . && rm -r nativelib ./*.jar) >&2
  mv "$cache/native.new" "$cache/native"
fi
echo "$cache"
