# For the scripts that start and stop single daemons of both programs. Each has a name, and its log is $work/NAME.log.
declare -A pids=()
printf '%s\n' log4j.rootLogger=WARN,out log4j.appender.out=org.apache.log4j.ConsoleAppender \
  log4j.appender.out.layout=org.apache.log4j.SimpleLayout > "$work/log4j.properties"

# use_hadoop VERSION [GROUP:NAME:VERSION...]: `apache` runs this version from now on instead of 3.4.3, with these further jars
apache_jars=
use_hadoop() {
  # tools/testing/compat has this version, with the Jackson that it needs.
  [ "$*" != 3.4.3 ] || return 0
  use_java_for hadoop "$1"
  # The jars of some versions lack the pages that their daemons look for.
  mkdir -p "$work"/pages/webapps/{hdfs,datanode,journal,static}
  local parts=(common hdfs)
  [[ $1 == 2.7.* ]] || parts+=(hdfs-client)
  parts=("${parts[@]/%/:$1}")
  apache_jars=$work/pages:$(with_dependencies "${parts[@]/#/org.apache.hadoop:hadoop-}")
  [ $# = 1 ] || apache_jars+=:$(from_maven "${@:2}")
}

# apache CONF CLASS ARGUMENTS...: replaces this shell by a class below org.apache.hadoop.hdfs
apache() {
  exec java -Xmx400m "${SMALL_JVM[@]}" "-Dlog4j.configuration=file:$work/log4j.properties" \
    ${KRB5_CONFIG:+"-Djava.security.krb5.conf=$KRB5_CONFIG"} -cp "$1:${apache_jars:-$(CONF=$1 jars)}" "org.apache.hadoop.hdfs.$2" "${@:3}"
}

# ours CONF ARGUMENTS...: replaces this shell by rfs
ours() { HADOOP_CONF_DIR=$1 exec "$rfs" "${@:2}"; }

# once COMMAND...: runs `apache` or `ours` to its end
once() { ("$@"); }

# start NAME COMMAND...
start() { "${@:2}" >> "$work/$1.log" 2>&1 < /dev/null & pids[$1]=$!; }

# stop SIGNAL NAME...
stop() {
  local name
  for name in "${@:2}"; do
    kill "-$1" "${pids[$name]}" 2> /dev/null || true
    wait "${pids[$name]}" 2> /dev/null || true
    unset "pids[$name]"
  done
}

stop_all() { stop KILL "${!pids[@]}"; }

# while_running COMMAND...: for wait_for. It ends the script if a daemon has ended, and pauses after a failure.
while_running() {
  local name
  for name in "${!pids[@]}"; do kill -0 "${pids[$name]}" || wrong "$name has ended: $(tail -n 15 "$work/$name.log" | cut -c1-600)"; done
  "$@" > /dev/null 2>&1 || { sleep 1; false; }
}

listens() { (exec 3<> "/dev/tcp/127.0.0.1/$1"); }

# serves DATANODES: the active namenode has left safe mode, and has this many live datanodes
serves() { timeout 30 "$rfs" dfsadmin -report -live > "$work/report" && grep "Live datanodes ($1)" "$work/report" && ! grep 'Safe mode is ON' "$work/report"; }

# checkpoint: lets Apache's namenode write a new image
# shellcheck disable=SC2086 # a verb with its argument
checkpoint() { local verb; for verb in '-safemode enter' -saveNamespace '-safemode leave'; do "$rfs" dfsadmin $verb > /dev/null; done; }

# remove_state_of_rfs NAME_DIRECTORY: what the guide asks for before a cluster is migrated again
remove_state_of_rfs() { find "$1" -mindepth 1 -maxdepth 1 ! -name current ! -name in_use.lock -exec rm -r {} +; }

# in_trash DATA_DIRECTORY: the number of replicas in the trash of either program
in_trash() { find "$1" \( -path '*/trash/*' -o -path '*/rfs-trash/*' \) -name '*.meta' 2> /dev/null | wc -l; }
