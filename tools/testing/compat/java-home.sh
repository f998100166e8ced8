#!/bin/bash
# java-home.sh [PROGRAM [VERSION]]: prints the directory of the JDK for that program. This is the default JDK, which must be
# Java 25 or later, except for the programs below. Java 24 has removed the Security Manager, and Subject.getSubject with it.
set -euo pipefail

default_java() {
  local home release
  command -v javac > /dev/null || { echo "javac is not installed: the tests need Java 25" >&2; exit 1; }
  home=$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")
  release=$(grep -oP '^JAVA_VERSION="\K\d+' "$home/release")
  [ "$release" -ge 25 ] || { echo "The tests need Java 25, but $home on the PATH is Java $release" >&2; exit 1; }
  echo "$home"
}

# GitHub's setup-java sets JAVA_HOME_17_X64.
java_17() {
  [ -z "${JAVA_HOME_17_X64:-}" ] || { echo "$JAVA_HOME_17_X64"; return; }
  local homes=(/usr/lib/jvm/java-17-openjdk-*/bin/javac)
  [ -x "${homes[0]}" ] || { echo "Java 17 is not installed. On Debian: apt-get install openjdk-17-jdk-headless" >&2; exit 1; }
  echo "${homes[0]%/bin/javac}"
}

# Debian has no Java 8.
java_8() {
  local home=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/java-8
  [ -d "$home/bin" ] || micromamba create -q -y -p "$home" -c conda-forge openjdk=8 >&2
  echo "$home"
}

case $* in
  'hadoop-cluster 2.'* | 'hadoop-cluster 3.'[0-2].*) java_8 ;;
  # Hadoop calls Subject.getSubject before 3.4.3.
  hadoop*' 2.'* | hadoop*' 3.'[0-3].* | hadoop*' 3.4.'[0-2] | 'hadoop presto') java_17 ;;
  # These bring such a Hadoop.
  'spark 3.'* | 'hbase 2.'* | 'hive 4.0.'* | 'knox 2.'* | 'ranger 2.'* | 'solr 8.'*) java_17 ;;
  # YARN's threads must inherit the user from their creator. On later versions of Java, only Hadoop 3.5 ensures this.
  'yarn 3.4.'*) java_17 ;;
  # Flink 1 does not support later versions.
  'flink 1.'*) java_17 ;;
  # Apache's test classes, and hadoop/SharedShell.java for the admin tools, intercept System.exit with a Security Manager.
  hadoop-tests | hadoop-admin-tools) java_17 ;;
  *) default_java ;;
esac
