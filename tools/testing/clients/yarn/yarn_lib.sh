# What the scripts with YARN share. They source this file after lib.sh. YARN is that of Hadoop 3.4.3.
need java javac mvn
use_java_for yarn 3.4.3
yarn_conf=$work/yarn-conf
yarn_pids=()

stop_yarn() { [ ${#yarn_pids[@]} = 0 ] || { kill "${yarn_pids[@]}"; wait "${yarn_pids[@]}"; } 2> /dev/null || true; }

# addresses HOST PREFIX...: the settings PREFIXaddress, each with a free port
addresses() { local each; for each in "${@:2}"; do echo "${each}address=$1:$(free_port)"; done; }

# configure_yarn HOST [NAME=VALUE...]: adds the settings of YARN and MapReduce to a copy of the cluster's, and compiles
# the programs. All Java processes get JAVA_SETTINGS. Sets yarn_path, their class path.
configure_yarn() {
  local host=$1 rm=yarn.resourcemanager nm=yarn.nodemanager am=yarn.app.mapreduce.am queues=yarn.scheduler.capacity
  local options="${SMALL_JVM[*]} ${JAVA_SETTINGS:-}"
  cp -r "$HADOOP_CONF_DIR" "$yarn_conf"
  export HADOOP_CONF_DIR=$yarn_conf
  yarn_path="$yarn_conf:$("$compat/setup.sh")/lib/*"
  # shellcheck disable=SC2046 # a list of settings
  hadoop_xml $(addresses "$host" $rm.{,scheduler.,resource-tracker.,admin.,webapp.}) \
    yarn.log-aggregation-enable=true $nm.remote-app-log-dir=/logs $nm.aux-services=mapreduce_shuffle \
    $nm.resource.memory-mb=2048 yarn.scheduler.minimum-allocation-mb=256 $nm.{pmem,vmem}-check-enabled=false \
    $nm.container-monitor.enabled=false $nm.disk-health-checker.enable=false "yarn.application.classpath=$yarn_conf" \
    "${@:2}" > "$yarn_conf/yarn-site.xml"
  hadoop_xml $queues.root.queues=default $queues.root.default.capacity=100 $queues.maximum-am-resource-percent=1 \
    $queues.node-locality-delay=40 > "$yarn_conf/capacity-scheduler.xml"
  # shellcheck disable=SC2046 # a list of settings
  hadoop_xml mapreduce.framework.name=yarn "mapreduce.application.classpath=${yarn_path//:/,}" \
    $am.resource.mb=512 "$am.command-opts=-Xmx300m $options" $am.staging-dir=/user \
    mapreduce.{map,reduce}.memory.mb=256 mapreduce.{map,reduce}".java.opts=-Xmx200m $options" \
    mapreduce.task.io.sort.mb=16 mapreduce.map.speculative=false mapreduce.shuffle.port=0 \
    mapreduce.jobhistory.{done-dir=/history/done,intermediate-done-dir=/history/new,move.interval-ms=2000} \
    $(addresses "$host" mapreduce.jobhistory.{,webapp.,admin.}) > "$yarn_conf/mapred-site.xml"
  cp "$here/log4j.properties" "$yarn_conf"
  javac -cp "$yarn_path" -d "$yarn_conf" "$here"/*.java
}

# yarn_java CLASS ARGUMENT...: replaces the shell by a Java process with YARN's settings
# shellcheck disable=SC2086 # a list of options
yarn_java() { exec java -Xmx700m "${SMALL_JVM[@]}" ${JAVA_SETTINGS:-} -cp "$yarn_path" "$@"; }

# await_node_managers COUNT: waits until so many have written to yarn.log that they have registered
await_node_managers() {
  registered() { [ "$(grep -sc 'Registered with ResourceManager' "$work/yarn.log")" = "$1" ]; }
  wait_for registered "$1" || wrong "YARN does not start: $(grep -m3 -E 'Exception|ERROR' "$work/yarn.log")"
}

# count_words ARGUMENT...: runs Words.java. What it says stays in job.log.
count_words() { (yarn_java Words "$@") > "$work/job.log" 2>&1 || wrong "MapReduce: $(tail -n 20 "$work/job.log")"; }
