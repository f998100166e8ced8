#!/usr/bin/env bash
# day_two.sh open|secure|kerberos [STEP...]: installs the Helm chart in a real Kubernetes (kubernetes.sh), and takes it through the steps below,
# or only the given ones. Spark and an hflush writer run in a pod all the time, and no byte that they saw acknowledged may be lost.
# KUBERNETES_DIR=DIR uses a running cluster that has the image.
bed=$(dirname "${BASH_SOURCE[0]}")/kubernetes.sh
reason=$("$bed" check 2>&1) || { echo "$reason. Use chart.sh instead." >&2; exit 117; }
mode=$1
shift
[ $# != 0 ] || set -- upgrade last_replica scale_datanodes scale_namenodes drain lost_volumes crashed_node restore reinstall
if [ -n "${KUBERNETES_DIR:-}" ]; then source "$(dirname "$bed")/../lib.sh"; else source "$(dirname "$bed")/images.sh"; fi
chart=$project/docker/helm
image=localhost/rfs:$(sed -n 's/^appVersion: //p' "$chart/Chart.yaml")
cluster=${KUBERNETES_DIR:-$work/kubernetes}
namespace=test-$$
WAIT_S=600
# A write may wait for a connection to a pod that has just gone, but not for the default time-outs of Hadoop.
MAX_STALL_MS=30000

export KUBECONFIG=$cluster/kubeconfig KUBECACHEDIR=$work/kubectl PATH=$cluster/bin:$PATH
k() { kubectl -n "$namespace" "$@"; }
h() { helm -n "$namespace" "$@"; }
admin() { k exec -i rfs-namenode-0 -- rfs "$@" < /dev/null; }
cleanup() {
  [ ! -e "$work/kdc/pids" ] || xargs -r kill < "$work/kdc/pids"
  [ -z "${KEEP:-}" ] || return 0
  if [ -z "${KUBERNETES_DIR:-}" ]; then "$bed" down "$cluster"; else h uninstall rfs; kubectl delete namespace "$namespace" --wait=false; fi
} > /dev/null 2>&1
if [ -z "${KUBERNETES_DIR:-}" ]; then
  podman tag rfs "$image"
  podman save -q -o "$work/rfs.tar" "$image"
  { "$bed" up "$cluster" && "$bed" load "$work/rfs.tar"; } > "$work/up" 2>&1 || wrong "Kubernetes: $(tail "$work/up")"
fi

# slowly COMMAND...: for wait_for, because kubectl is expensive
slowly() { "$@" > /dev/null 2>&1 || { sleep 2; false; }; }
# Each StatefulSet has as many pods as it wants, and they are new and ready.
settled() {
  k get statefulsets -o jsonpath='{range .items[*]}{.metadata.generation} {.status.observedGeneration} {.spec.replicas} {.status.replicas} {.status.updatedReplicas} {.status.readyReplicas}{"\n"}{end}' |
    awk '$1 != $2 || $3 != $4 || $3 != $5 || $3 != $6 { bad = 1 } END { exit bad || NR == 0 }' &&
    [ -z "$(k get pods -o jsonpath='{.items[*].metadata.deletionTimestamp}')" ]
}
settle() { wait_for slowly settled || wrong "$1: $(k get pods -o wide)"; }
says() { "${@:2}" > "$work/says" 2>&1 || true; grep -E "$1" "$work/says" > /dev/null; }
# By default, a datanode re-replicates less than one block per second.
install() {
  h install rfs "$chart" --set image.repository=localhost/rfs --set={namenode,datanode}.resources.requests.cpu=100m \
    "$@" > "$work/notes"
  settle "the installation"
}
change() { h upgrade rfs "$chart" --reuse-values "$@"; }
# Runs the command that the last refusal has printed.
follow_advice() { bash -c "$(grep -oE 'kubectl (exec|delete) [^"]*' "$work/said" | head -n 1)" > "$work/advice" 2>&1 || wrong "$(cat "$work/advice")"; }

# Checks that the clients have gone on since the last call, without an error or a long stall.
seen=0
clients_unharmed() {
  local now; now=$(k logs clients | wc -l)
  wait_for slowly says '^ack /work/spark' eval "k logs clients | tail -n +$((now + 1))" || wrong "$1: Spark has stopped"
  k logs clients | tail -n "+$((seen + 1))" > "$work/new"
  seen=$((seen + $(wc -l < "$work/new")))
  local longest; longest=$(awk '$1 == "took" && $2 > most { most = $2 } END { print most + 0 }' "$work/new")
  ! grep -m 1 -B 40 -A 20 '^FAILED' <(grep -v '^ack ' "$work/new") >&2 || wrong "$1: a client has failed"
  [ "$longest" -lt "${2:-$MAX_STALL_MS}" ] || wrong "$1: a write took $longest ms"
  ok "$1: no client has failed, and no write took more than $((longest > 5000 ? longest : 5000)) ms"
}

start_clients() {
  local jars; jars=$("$("$clients/venv.sh" spark-4.3.0 pyspark==4.3.0)" -c 'import pyspark; print(pyspark.__path__[0])')/jars
  mkdir -m 755 "$work/client"
  # The links of Debian's JDK include some that lead nowhere.
  cp -rL "$(dirname "$(dirname "$(realpath "$(command -v javac)")")")"/{bin,lib,conf} "$work/client" 2> /dev/null || true
  javac -proc:none -cp "$jars/*" -d "$work/client" "$here/Clients.java"
  [ "$mode" != kerberos ] || cp "$work/kdc/krb5.conf" "$work/client"
  cat > "$work/client/run" << END
#!/bin/sh
[ ! -s /token/token ] || export HADOOP_TOKEN_FILE_LOCATION=/token/token
exec /client/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx600m --add-opens=java.base/sun.nio.ch=ALL-UNNAMED \
  --add-opens=java.base/java.nio=ALL-UNNAMED -Djava.security.krb5.conf=/client/krb5.conf -cp '/client:/conf:/jars/*' Clients "\$1"
END
  chmod -R a+rX "$work/client" && chmod a+x "$work/client/run"
  k exec rfs-namenode-0 -- sh -c 'rfs fs -mkdir /work && rfs fs -chmod 777 /work'
  : > "$work/token"
  [ "$mode" = open ] || k exec rfs-namenode-0 -- sh -c 'rfs token create alice --out /tmp/t > /dev/null && cat /tmp/t' > "$work/token"
  k create secret generic token --from-file "$work/token" > /dev/null
  k apply -f - > /dev/null << END
apiVersion: v1
kind: Pod
metadata: { name: clients }
spec:
  nodeName: node1
  terminationGracePeriodSeconds: 1
  containers:
    - name: clients
      image: $image
      command: [/client/run, write]
      volumeMounts: [{ name: conf, mountPath: /conf }, { name: client, mountPath: /client }, { name: jars, mountPath: /jars }, { name: token, mountPath: /token }]
  volumes:
    - { name: conf, configMap: { name: rfs } }
    - { name: token, secret: { secretName: token } }
    - { name: client, hostPath: { path: $work/client } }
    - { name: jars, hostPath: { path: $jars } }
END
  wait_for slowly says '^ack /work/spark|^FAILED|^Exception' k logs clients || wrong "the clients: $(tail "$work/says")"
  clients_unharmed "the installation"
}

# Reads all that was acknowledged. Only paths in $work/reported may be lost.
check_acknowledged() {
  k logs clients | awk '$1 == "ack" { last[$2] = $0 } END { for (path in last) print last[path] }' > "$work/acknowledged"
  k exec -i clients -- /client/run check < "$work/acknowledged" > "$work/checked"
  same "$(grep -cE '^(intact|lost) ' "$work/checked")" "$(wc -l < "$work/acknowledged")" "$1: all acknowledged files are checked"
  local path text
  while read -r _ path text; do
    grep -F "$path" "$work/reported" > /dev/null || wrong "$1: $path is lost, and was not reported: $text"
  done < <(grep '^lost ' "$work/checked")
  ok "$1: $(grep -c '^intact ' "$work/checked") files and tables are intact, and $(grep -c '^lost ' "$work/checked") reported ones are lost"
}

# Starts a KDC beside the nodes, and prints the values of the guide for it.
kerberos_values() {
  local kdc=$work/kdc name
  mkdir "$kdc"
  KDC_ADDRESS=10.200.0.1 "$bed" outside "$cluster" "$compat/kdc.sh" "$kdc"
  for name in nn/rfs dn/rfs; do
    printf '%s\n' "addprinc -randkey $name" "ktadd -k $kdc/service.keytab $name" |
      KRB5_CONFIG=$kdc/krb5.conf KRB5_KDC_PROFILE=$kdc/kdc.conf kadmin.local >> "$kdc/kdc.log" 2>&1
  done
  k create secret generic kerberos --from-file="$kdc"/{krb5.conf,service.keytab} > /dev/null
  k create secret generic alice --from-file="$kdc"/{krb5.conf,alice.keytab} > /dev/null
  code_of docs/start/kubernetes.md yaml Kerberos | sed s/EXAMPLE.COM/EXAMPLE.TEST/
}

# A pod with only the clients' ConfigMap and a user's keytab.
check_kerberos() {
  admin fs -mkdir -p /user/alice
  admin fs -chown alice /user/alice
  k apply -f - > /dev/null << END
apiVersion: v1
kind: Pod
metadata: { name: alice }
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: alice
      image: $image
      command: [sleep, infinity]
      env: [{ name: HADOOP_CONF_DIR, value: /conf }, { name: KRB5_CONFIG, value: /alice/krb5.conf }]
      volumeMounts: [{ name: conf, mountPath: /conf }, { name: alice, mountPath: /alice }]
  volumes: [{ name: conf, configMap: { name: rfs } }, { name: alice, secret: { secretName: alice } }]
END
  k wait --for condition=Ready pod/alice --timeout 5m > /dev/null
  local with_keytab=(k exec alice -- env KRB5_CLIENT_KTNAME=/alice/alice.keytab)
  refused "a client without a ticket is refused" 'Kerberos ticket' k exec alice -- rfs fs -ls /
  same "$("${with_keytab[@]}" sh -c 'echo text | rfs fs -put - file && rfs fs -cat /user/alice/file')" text "a user with a ticket writes and reads"
  refused "the user is no superuser" 'Permission denied: user=alice' "${with_keytab[@]}" rfs fs -mkdir /top
}

upgrade() {
  refused "a change of security is not rolled" 'helm uninstall' change --set "secure.enabled=$([ "$mode" = open ] && echo true || echo false)"
  change --set-string 'settings.rfs\.backup\.keep=9' > /dev/null
  settle "the upgrade"
  clients_unharmed "the upgrade"
  same "$(k logs clients | awk '$2 ~ "^/work/log" { print $2 }' | sort -u | wc -l)" 1 "one file has stayed open through the upgrade"
  wait_for slowly eval '[ "$(admin dfsadmin -printTopology | grep -c "^Rack: /zone-")" = 3 ]' || wrong "the racks: $(admin dfsadmin -printTopology)"
  ok "each new pod is in the zone of its node"
}

last_replica() {
  k exec rfs-namenode-0 -- sh -c 'echo one | rfs fs -D dfs.replication=1 -put - /single'
  local address pod
  address=$(admin fsck /single -files -blocks -locations 2> /dev/null | grep -oE '[0-9.]+:9866' | head -n 1)
  pod=$(k get pods --field-selector "status.podIP=${address%:*}" -o name)
  k delete "$pod" --wait=false > /dev/null
  wait_for slowly says '^preStop: +/single' k logs "$pod" || wrong "$pod does not wait: $(tail "$work/says")"
  same "$(admin fs -cat /single)" one "a datanode with the last replica of a file keeps running, and names the file"
  k annotate "$pod" rfs/force-stop=true > /dev/null
  settle "the override"
  admin fs -rm -skipTrash /single > /dev/null
  admin dfsadmin -purgeDeleted /single > /dev/null
  clients_unharmed "the override"
}

scale_datanodes() {
  change --set datanode.replicas=5 > /dev/null
  settle "five datanodes"
  clients_unharmed "five datanodes"
  refused "three datanodes are refused" 'rfs dfsadmin -decommission' change --set datanode.replicas=3
  same "$(k get statefulset rfs-datanode -o jsonpath='{.spec.replicas}')" 5 "nothing was changed"
  follow_advice
  change --set datanode.replicas=3 > /dev/null
  settle "three datanodes"
  clients_unharmed "three datanodes"
}

scale_namenodes() {
  change --set namenode.replicas=5 > /dev/null
  settle "five namenodes"
  wait_for slowly eval '[ "$(admin haadmin -status --json | grep -o "\"votes\": *true" | wc -l)" = 5 ]' || wrong "$(admin haadmin -status)"
  refused "three namenodes are refused" 'rfs haadmin -remove nn3 && rfs haadmin -remove nn4' change --set namenode.replicas=3
  follow_advice
  change --set namenode.replicas=3 > /dev/null
  settle "three namenodes"
  same "$(admin haadmin -status --json | grep -o '"votes"' | wc -l)" 3 "the Raft group has three members"
  refused "a removed member does not return with its old volume" 'kubectl delete' change --set namenode.replicas=5
  clients_unharmed "five namenodes, and three again"
}

drain() {
  kubectl drain node3 --pod-selector app.kubernetes.io/name=rfs --delete-emptydir-data --force --timeout 10m > "$work/drain" 2>&1 || wrong "$(tail "$work/drain")"
  settle "the drain"
  kubectl uncordon node3 > /dev/null
  clients_unharmed "the drain"
}

# Nobody waits for re-replication here. Each datanode does so by itself before it stops.
lost_volumes() {
  local pod
  for pod in rfs-namenode-1 rfs-datanode-{0,1,2}; do
    k delete pvc "data-$pod" --wait=false > /dev/null
    k delete pod "$pod" --timeout 10m > /dev/null || wrong "$pod does not stop: $(k logs --tail 5 "$pod")"
    settle "the new volume of $pod"
  done
  clients_unharmed "new volumes for a namenode and all datanodes"
  check_acknowledged "new volumes"
}

# The time-outs of Hadoop's client for a silent peer are one and two minutes.
crashed_node() {
  "$bed" crash "$cluster" 2
  sleep 60
  "$bed" boot "$cluster" 2
  wait_for slowly says 'tolerate now: 1 namenode' admin doctor || wrong "the crashed node: $(cat "$work/says")"
  settle "the crashed node"
  clients_unharmed "a crashed node" 200000
}

restore() {
  k exec rfs-namenode-2 -- rfs backup /backups/newest.backup > /dev/null
  admin fs -mkdir /after
  # The clients keep running with their token.
  local flags=(--yes); [ "$mode" = open ] || flags+=(--keep-credentials)
  sh "$chart/restore.sh" -n "$namespace" "${flags[@]}" rfs > "$work/reported" 2>&1 || wrong "the restore: $(tail -n 20 "$work/reported")"
  same "$(grep -c 'revokes all tokens' "$work/reported")" "$([ "$mode" = open ] && echo 1 || echo 0)" "the restore says whether it revokes tokens"
  grep 'newest.backup of rfs-namenode-2' "$work/reported" > /dev/null || wrong "another backup was restored: $(head "$work/reported")"
  wait_for slowly says 'Live datanodes \(3\)' admin dfsadmin -report
  wait_for slowly says '[Rr]ecovery point' admin restore --report || wrong "the report: $(cat "$work/says")"
  cat "$work/says" >> "$work/reported"
  admin dfsadmin -safemode forceExit > /dev/null
  wait_for slowly says 'are one Raft group' admin doctor || wrong "after the restore: $(cat "$work/says")"
  refused "the restore has taken the newest backup, for all members" 'No such file' admin fs -ls /after
  # The open file has lost its pipeline, and its writer begins another one.
  wait_for slowly says '^FAILED /work/log' k logs clients
  seen=$(k logs clients | wc -l)
  wait_for slowly says '^ack /work/spark' eval "k logs clients | tail -n +$((seen + 1))" || wrong "Spark has not continued after the restore"
  seen=$(k logs clients | wc -l)
}

# It also switches security on, which is why it is the last step.
reinstall() {
  local secret; secret=$(k get secret rfs-cluster-secret -o jsonpath='{.data}')
  check_acknowledged "before the reinstallation"
  h uninstall rfs --wait > /dev/null
  k wait --for delete pods -l 'app.kubernetes.io/component in (namenode,datanode)' --timeout 2m > /dev/null || wrong "the pods do not stop"
  install --set secure.enabled=true
  same "$(k get secret rfs-cluster-secret -o jsonpath='{.data}')" "$secret" "the cluster secret outlives the release"
  same "$(admin fs -cat "$(grep -o '^intact /work/small/[0-9]*' "$work/checked" | head -n 1 | cut -d' ' -f2)" | wc -c)" 1000 "a secure release has the files"
}

touch "$work/reported"
kubectl create namespace "$namespace" > /dev/null
if [ "$mode" = kerberos ]; then kerberos_values; else echo "secure: { enabled: $([ "$mode" = secure ] && echo true || echo false) }"; fi > "$work/values.yaml"
install --values "$work/values.yaml"
h test rfs --logs > "$work/test" 2>&1 || wrong "helm test: $(tail -n 30 "$work/test")"
ok "the chart installs, and helm test passes"
[ "$mode" != kerberos ] || check_kerberos
admin dfsadmin -safemode enter > /dev/null
sleep 20
settled || wrong "safe mode makes pods unready"
admin dfsadmin -safemode leave > /dev/null
start_clients
for step in "$@"; do "$step"; done
[ "$step" = reinstall ] || check_acknowledged "at the end"
