#!/usr/bin/env bash
# A real Kubernetes for tests, on one machine and without any image from a registry: etcd, the API server, the controllers, the
# scheduler, CoreDNS, and nodes with containerd, runc, the kubelet, kube-proxy and the bridge CNI. Run it as root on Debian with cgroup v1.
# It needs node and micromamba, and installs the rest from Debian and conda-forge at the first start.
#
#   kubernetes.sh check                fails with the reason if this machine cannot run it
#   kubernetes.sh up DIR [NODES]       starts it with 3 nodes, node1 in zone-1 and so on; prints the path of the kubeconfig
#   kubernetes.sh load IMAGE-TAR [DIR] gives the output of `podman save` to all nodes; DIR is by default that of $KUBECONFIG
#   kubernetes.sh down DIR             stops all its processes and removes DIR
#   kubernetes.sh crash DIR N          node N loses its power
#   kubernetes.sh boot DIR N           and starts again
#   kubernetes.sh outside DIR CMD...   runs a program on a machine next to the cluster: it reaches the nodes, 10.200.0.11 and up
#
#   export KUBECONFIG=$(kubernetes.sh up /tmp/k) PATH=/tmp/k/bin:$PATH       # kubectl and helm are in DIR/bin
#
# Everything runs in network, mount, pid and cgroup namespaces of its own, below the cgroup of the caller. The nodes see /sys and
# /proc/sys read-only, and the tunables that the kubelet insists on are plain files. The machine gets one port on 127.0.0.1.
# CoreDNS keeps each answer for 5 s, a negative one too. Change `ttl` in DIR/Corefile for more: it is read again within 2 s.
# The provisioner of volumes is a stand-in (kubernetes_stand_ins.mjs). A volume is the directory DIR/volumes/NAMESPACE_CLAIM_ID, with a
# lost+found and without a limit. Those of the default class follow their pod like a disk in a cloud; those of the class `local` stay.
# Each node believes that it has all cores and all memory of the machine. There is no eviction, and images are never collected.
set -euo pipefail

self=$(realpath "${BASH_SOURCE[0]}")
tools=${KUBERNETES_TOOLS:-$HOME/.cache/rfs-kubernetes}
CONDA=(kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 etcd coredns kubernetes-helm)
DEBIAN=(containerd runc containernetworking-plugins iptables conntrack iproute2 catatonit openssl)
CONTROLLERS=(cpu cpuacct cpuset memory devices freezer blkio pids systemd)
HUB=10.200.0.1
export PATH=$PATH:/usr/sbin:/sbin

fail() { echo "kubernetes.sh: $*" >&2; exit 1; }
kubectl() { "$tools/bin/kubectl" --kubeconfig "$dir/kubeconfig" --cache-dir "$dir/cache" "$@"; }

# patiently SECONDS WHAT COMMAND...
patiently() {
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" > /dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "$what does not come up. See $dir/logs, and then run: kubernetes.sh down $dir"
    sleep 0.5
  done
}

install_programs() {
  if [ "$(dpkg-query -W -f '${db:Status-Status}\n' "${DEBIAN[@]}" 2> /dev/null | grep -cx installed)" != ${#DEBIAN[@]} ]; then
    apt-get -qq update
    DEBIAN_FRONTEND=noninteractive apt-get -qq -y -o DPkg::Lock::Timeout=600 install --no-install-recommends "${DEBIAN[@]}"
  fi
  [ -x "$tools/bin/kubelet" ] || micromamba create -q -y -p "$tools" -c conda-forge "${CONDA[@]}"
}

make_certificates() (
  cd "$dir/pki"
  local new=(openssl req -x509 -days 365 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256)
  local signed=(-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE)
  "${new[@]}" -keyout ca.key -out ca.crt -subj /CN=kubernetes-ca
  "${new[@]}" "${signed[@]}" -keyout admin.key -out admin.crt -subj /O=system:masters/CN=admin
  "${new[@]}" "${signed[@]}" -keyout server.key -out server.crt -subj /CN=kubernetes -addext \
    "subjectAltName=IP:127.0.0.1,IP:$HUB,IP:10.96.0.1,DNS:kubernetes.default.svc,DNS:kubernetes.default.svc.cluster.local"
  openssl genrsa -out accounts.key 2048
) 2> "$dir/logs/openssl"

kubeconfig_for() {
  cat << END
apiVersion: v1
kind: Config
current-context: test
contexts: [{ name: test, context: { cluster: test, user: admin } }]
clusters: [{ name: test, cluster: { server: "https://$1", certificate-authority: $dir/pki/ca.crt } }]
users: [{ name: admin, user: { client-certificate: $dir/pki/admin.crt, client-key: $dir/pki/admin.key } }]
END
}

# The image that holds the namespaces of a pod: one static program that sleeps.
make_pause_image() (
  mkdir "$dir/pause" && cd "$dir/pause"
  tar -cf layer.tar -C /usr/bin catatonit
  printf '{"architecture":"%s","os":"linux","config":{"Entrypoint":["/catatonit","-P"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$(sha256sum layer.tar | cut -c1-64)" > config.json
  echo '[{"Config":"config.json","RepoTags":["localhost/pause:1"],"Layers":["layer.tar"]}]' > manifest.json
  tar -cf ../pause.tar manifest.json config.json layer.tar
)

check() {
  local controller
  [ "$(id -u)" = 0 ] && unshare --net --mount --pid --fork true || fail "this needs root, and the right to make namespaces"
  for controller in "${CONTROLLERS[@]}"; do
    grep -qE "^[0-9]+:(name=)?$controller:" /proc/self/cgroup || fail "this needs cgroup v1, with a hierarchy of its own for $controller"
  done
  { command -v micromamba && command -v apt-get; } > /dev/null || fail "this needs micromamba, and Debian's apt-get"
}

# The cluster's cgroup in each hierarchy is a child of the caller's. DIR/cgroups lists them.
make_cgroups() {
  local controller own
  for controller in "${CONTROLLERS[@]}"; do
    own=$(sed -n -E "s/^[0-9]+:(name=)?$controller:(.*)/\2/p" /proc/self/cgroup)
    echo "$controller /sys/fs/cgroup/$controller${own%/}/kubernetes-$$"
  done > "$dir/cgroups"
}

# Moves this shell into the cluster's cgroup $1.
join_cgroup() {
  local controller path each
  while read -r controller path; do
    for each in "$path" "$path/$1"; do
      [ ! -d "$each" ] || continue
      mkdir "$each"
      [ "$controller" != cpuset ] || { cat "$each/../cpuset.cpus" > "$each/cpuset.cpus"; cat "$each/../cpuset.mems" > "$each/cpuset.mems"; }
    done
    echo 0 > "$path/$1/cgroup.procs"
  done < "$dir/cgroups"
}

# The processes in the cluster's cgroup $1 and below.
members() { find "$(sed -n 's/^pids //p' "$dir/cgroups")/$1" -name cgroup.procs -exec cat {} + 2> /dev/null || true; }

end_cgroup() {
  local round controller path
  for _ in $(seq 100); do
    [ -n "$(members "$1")" ] || break
    members "$1" | xargs -r kill -KILL 2> /dev/null || true
    sleep 0.2
  done
  while read -r controller path; do
    [ ! -d "$path/$1" ] || find "$path/$1" -depth -type d -exec rmdir {} +
  done < "$dir/cgroups"
}

hub_pid() { cut -d' ' -f1 "/proc/$(cat "$dir/pid")/task/$(cat "$dir/pid")/children"; }
in_hub() { nsenter -t "$(hub_pid)" --net --mount --pid --uts --ipc "$@"; }

# The first process of the machine that has the control plane and the switch between the nodes. Descriptor 9 listens outside.
be_hub() {
  # These are copies. They would keep the mounts of other programs alive.
  findmnt -rn -o TARGET,FSTYPE | awk '$2 ~ /^(fuse|nfs|nsfs|overlay)/ && $1 != "/" { print $1 }' | xargs -r -n1 umount -l || true
  mount -t tmpfs tmpfs /run
  hostname hub
  ip link set lo up
  ip link add switch type bridge
  ip address add $HUB/24 dev switch
  ip link set switch up
  echo 1 > /proc/sys/net/ipv4/ip_forward
  node "${self%/*}/kubernetes_stand_ins.mjs" "$dir" > "$dir/logs/stand-ins" 2>&1 &
  exec 9<&-
  local pki=$dir/pki
  "$tools/bin/etcd" --data-dir "$dir/etcd" --unsafe-no-fsync --log-level warn > "$dir/logs/etcd" 2>&1 &
  "$tools/bin/kube-apiserver" --etcd-servers http://127.0.0.1:2379 --advertise-address $HUB --service-cluster-ip-range 10.96.0.0/16 \
    --tls-cert-file "$pki/server.crt" --tls-private-key-file "$pki/server.key" --client-ca-file "$pki/ca.crt" \
    --authorization-mode RBAC --allow-privileged --service-account-issuer https://kubernetes.default.svc.cluster.local \
    --service-account-key-file "$pki/accounts.key" --service-account-signing-key-file "$pki/accounts.key" \
    --kubelet-client-certificate "$pki/admin.crt" --kubelet-client-key "$pki/admin.key" \
    --kubelet-preferred-address-types InternalIP > "$dir/logs/apiserver" 2>&1 &
  patiently 180 "the API server" kubectl --kubeconfig "$dir/inner-kubeconfig" get --raw /readyz
  local common=(--kubeconfig "$dir/inner-kubeconfig" --leader-elect=false --secure-port 0)
  "$tools/bin/kube-controller-manager" "${common[@]}" --root-ca-file "$pki/ca.crt" --flex-volume-plugin-dir /run/flex \
    --service-account-private-key-file "$pki/accounts.key" > "$dir/logs/controllers" 2>&1 &
  "$tools/bin/kube-scheduler" "${common[@]}" > "$dir/logs/scheduler" 2>&1 &
  cat > "$dir/Corefile" << END
. {
  bind $HUB
  reload 2s 1s
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $dir/inner-kubeconfig test
    ttl 5
  }
  cache 30
}
END
  "$tools/bin/coredns" -conf "$dir/Corefile" > "$dir/logs/coredns" 2>&1 &
  touch "$dir/hub-is-up"
  wait
}

# In the hub: lays the cable of node $1 and starts it.
plug_node() {
  local n=$1 there=(ip -n "node$1")
  ip link del "node$n" 2> /dev/null || true
  ip netns del "node$n" 2> /dev/null || true
  ip netns add "node$n"
  ip link add "node$n" type veth peer name eth0 address "02:00:00:00:00:0$n" netns "node$n"
  ip link set "node$n" master switch up
  ip route replace "10.244.$n.0/24" via "10.200.0.1$n"
  "${there[@]}" link set lo up
  "${there[@]}" link set eth0 up
  "${there[@]}" address add "10.200.0.1$n/24" dev eth0
  "${there[@]}" route add default via $HUB
  for other in $(seq "$(cat "$dir/nodes")"); do
    [ "$other" = "$n" ] || "${there[@]}" route add "10.244.$other.0/24" via "10.200.0.1$other"
  done
  join_cgroup "node$n"
  setsid -f nsenter "--net=/run/netns/node$n" unshare --mount --uts --ipc --cgroup --pid --fork --mount-proc \
    bash "$self" be-node "$dir" "$n" < /dev/null >> "$dir/logs/node$n" 2>&1
}

# Takes from this mount namespace all that a node could change on the machine.
fence_node() {
  local controller path each
  mount -t tmpfs tmpfs /run
  while read -r controller path; do
    mkdir -p "/run/cgroup/$controller"
    mount --bind "$path/node$1" "/run/cgroup/$controller"
  done < "$dir/cgroups"
  umount -l /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  for controller in "${CONTROLLERS[@]}"; do
    mkdir "/sys/fs/cgroup/$controller"
    mount --move "/run/cgroup/$controller" "/sys/fs/cgroup/$controller"
  done
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  for each in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
    cat "/proc/sys/$each" > "/run/${each//\//.}"
    mount --bind "/run/${each//\//.}" "/proc/sys/$each"
  done
  mount --bind /dev/null /dev/kmsg
  for each in lib log; do
    mkdir -p "$dir/node$1/$each"
    mount --bind "$dir/node$1/$each" "/var/$each"
  done
  mount --make-rshared /
}

# The first process of node $1.
be_node() {
  local n=$1 home=$dir/node$1
  fence_node "$n"
  hostname "node$n"
  echo 1 > /proc/sys/net/ipv4/ip_forward
  mkdir -p "$home/cni"
  cat > "$home/cni/pods.conflist" << END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [
  { "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
    "ipam": { "type": "host-local", "ranges": [[{ "subnet": "10.244.$n.0/24" }]] } },
  { "type": "portmap", "capabilities": { "portMappings": true } } ] }
END
  cat > "$home/containerd.toml" << END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$home/cni" }
END
  cat > "$home/kubelet.yaml" << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { x509: { clientCAFile: $dir/pki/ca.crt } }
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
clusterDNS: [$HUB]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /run/flex
failSwapOn: false
oomScoreAdj: 0
evictionHard: { memory.available: "0%" }
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
END
  cat > "$home/proxy.yaml" << END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: { kubeconfig: $dir/inner-kubeconfig }
clusterCIDR: 10.244.0.0/16
oomScoreAdj: 0
conntrack: { maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s }
END
  containerd --config "$home/containerd.toml" --log-level warn >> "$dir/logs/containerd$n" 2>&1 &
  patiently 60 containerd ctr version
  ctr -n k8s.io images import "$dir/pause.tar"
  "$tools/bin/kubelet" --config "$home/kubelet.yaml" --kubeconfig "$dir/inner-kubeconfig" --node-ip "10.200.0.1$n" \
    --node-labels "topology.kubernetes.io/zone=zone-$n" >> "$dir/logs/kubelet$n" 2>&1 &
  "$tools/bin/kube-proxy" --config "$home/proxy.yaml" >> "$dir/logs/proxy$n" 2>&1 &
  wait
}

boot() { in_hub bash "$self" plug-node "$dir" "$1"; }

up() {
  local nodes=${1:-3} n
  [[ $nodes = [1-9] ]] || fail "the number of nodes must be from 1 to 9"
  [ -z "$(ls -A "$dir" 2> /dev/null)" ] || fail "$dir is not empty"
  check
  install_programs >&2
  mkdir -p "$dir"/{pki,logs,bin,volumes}
  chmod 700 "$dir"
  echo "$nodes" > "$dir/nodes"
  ln -s "$tools/bin/kubectl" "$tools/bin/helm" "$dir/bin"
  make_cgroups
  make_certificates
  make_pause_image
  kubeconfig_for $HUB:6443 > "$dir/inner-kubeconfig"
  # The socket is opened before the network is left behind.
  (
    join_cgroup hub
    echo $BASHPID > "$dir/pid"
    exec setsid perl -MIO::Socket::INET -MPOSIX -e '
      my $socket = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 128) or die $!;
      open my $file, ">", shift or die $!; print $file $socket->sockport; close $file;
      POSIX::dup2(fileno $socket, 9); exec @ARGV' "$dir/port" \
      unshare --net --mount --uts --ipc --pid --fork --mount-proc bash "$self" be-hub "$dir"
  ) < /dev/null > "$dir/logs/hub" 2>&1 &
  disown
  patiently 200 "the control plane" test -e "$dir/hub-is-up"
  (umask 077 && kubeconfig_for "127.0.0.1:$(cat "$dir/port")" > "$dir/kubeconfig")
  for n in $(seq "$nodes"); do boot "$n"; done
  kubectl apply -f - > /dev/null << END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: standard, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: test/directories
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local }
provisioner: test/directories
volumeBindingMode: WaitForFirstConsumer
END
  for n in $(seq "$nodes"); do patiently 180 "node$n" kubectl wait --for condition=Ready "node/node$n" --timeout 10s; done
  patiently 60 "the controllers" kubectl get serviceaccount default
  echo "$dir/kubeconfig"
}

load() {
  local pid imports=()
  for pid in $(members ""); do
    [ "$(cat "/proc/$pid/comm" 2> /dev/null)" = containerd ] || continue
    nsenter -t "$pid" --mount --pid ctr -n k8s.io images import - < "$1" >&2 &
    imports+=($!)
  done
  [ ${#imports[@]} != 0 ] || fail "no node of $dir runs"
  for pid in "${imports[@]}"; do wait "$pid"; done
}

down() {
  [ -e "$dir/cgroups" ] || fail "$dir is no cluster"
  end_cgroup ""
  rm -rf --one-file-system "$dir"
}

command=${1:-}
[ "$command" != check ] || { check; exit; }
[ $# -ge 2 ] || { sed -n '2,/^set /s/^# \?//p' "$self" >&2; exit 2; }
if [ "$command" = load ]; then
  dir=$(realpath "${3:-$(dirname "${KUBECONFIG:?name the directory of the cluster}")}")
  load "$2"
  exit
fi
dir=$(realpath -m "$2")
shift 2
case $command in
  up | down | boot) "$command" "$@" ;;
  crash) end_cgroup "node$1" ;;
  outside) exec nsenter -t "$(hub_pid)" --net "$@" ;;
  be-hub | be-node | plug-node) "${command//-/_}" "$@" ;;
  *) fail "no such command: $command" ;;
esac
