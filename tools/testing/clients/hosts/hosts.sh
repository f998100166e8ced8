#!/usr/bin/env bash
# hosts.sh VERB ARGUMENT...: hosts that are network namespaces on one switch, and faults of their network. No packet can leave them.
# HOSTS_DIR names the directory of a test bed. Beds with different directories are independent. Needs root, iproute2 and nftables.
#
#   up NAME...                 the Nth host gets 10.77.0.N. HOSTS_FAMILY=ipv6 gives it 2001:db8::N instead, and dual gives it both.
#                              Its /etc/hosts and /etc/resolv.conf are files in $HOSTS_DIR/NAME
#   down                       kills all processes on the hosts, and removes the hosts
#   on NAME COMMAND...         runs a command there. HOST_DIR is $HOSTS_DIR/NAME, and HADOOP_CONF_DIR is HOSTS_CONF or $HOSTS_DIR/conf
#   start NAME JOB COMMAND...  the same in the background. Its output and process id are in $HOSTS_DIR/NAME/JOB.{log,pid}
#   signal NAME JOB SIGNAL
#   drop FROM TO [MATCH]       drops what FROM sends to TO. Both are lists with commas. MATCH is for nftables, such as `tcp dport 8021`
#   cut A B [MATCH]            the same in both directions
#   loss NAME PERCENT          drops this share of the packets from and to the host
#   vanish NAME                drops everything from and to the host, as if its cable were pulled
#   heal                       ends all of drop, cut, loss and vanish
#   delay MS NAME              gives the host's link this round-trip time; 0 ends the delay
#   firewall NAME SECONDS      gives the host a stateful firewall that silently forgets connections after this idle time
set -euo pipefail
self=${BASH_SOURCE[0]}
usage() { sed -n '2,/^set /s/^# \?//p' "$self" >&2; exit 2; }
[ $# -gt 0 ] || usage
bed=$(realpath -m "${HOSTS_DIR:?must name the directory of the test bed}")
prefix=rfs-$(sha256sum <<< "$bed" | head -c 8)
NOT_POSSIBLE=117

inside() { ip netns exec "$prefix-$1" "${@:2}"; }
ip_of() { ip -n "$prefix-$1" "${@:2}"; }

# number_of NAME: the position of the host in `up`, from 1
number_of() { grep -nxF "$1" "$bed/names" | cut -d: -f1 || { echo "there is no host $1" >&2; return 1; }; }

# macs_of NAME,...: their Ethernet addresses, with commas
macs_of() { local name; for name in ${1//,/ }; do printf '02:00:00:00:00:%02x\n' "$(number_of "$name")"; done | paste -sd,; }

# addresses_of NAME: its IP addresses with their prefix lengths
addresses_of() {
  [ "${HOSTS_FAMILY:-}" = ipv6 ] || echo "10.77.0.$(number_of "$1")/24"
  [ "${HOSTS_FAMILY:-ipv4}" = ipv4 ] || echo "2001:db8::$(number_of "$1")/64"
}

# discard MATCH: a rule of the switch, so the hosts' kernels get no error
discard() {
  inside switch nft "add table bridge faults; add chain bridge faults across { type filter hook forward priority 0; }
    add rule bridge faults across $* drop"
}

up() {
  local name address
  unshare --net --mount --uts sh -ec 'ip link add name switch type bridge; ip link add type veth; nft add table bridge faults' ||
    { echo "network namespaces with a filtering bridge cannot be created: run this as root" >&2; exit $NOT_POSSIBLE; }
  mkdir -p "$bed/conf"
  printf '%s\n' "$@" > "$bed/names"
  for name; do addresses_of "$name" | sed "s,/.*, $name,"; done > "$bed/zone"
  ip netns add "$prefix-switch"
  ip_of switch link add name switch up type bridge mcast_snooping 0
  for name; do
    ip netns add "$prefix-$name"
    ip_of switch link add name "$name" master switch up type veth peer name eth0 address "$(macs_of "$name")" netns "$prefix-$name"
    for address in $(addresses_of "$name"); do
      # shellcheck disable=SC2046 # an optional flag
      ip_of "$name" address add "$address" dev eth0 $([[ $address != *:* ]] || echo nodad)
    done
    ip_of "$name" link set eth0 up
    ip_of "$name" link set lo up
    mkdir -p "$bed/$name"
    { echo '127.0.0.1 localhost'; cat "$bed/zone"; } > "$bed/$name/hosts"
    echo 'nameserver 127.0.0.1' > "$bed/$name/resolv.conf"
  done
}

down() {
  local space
  for space in $(ip netns list | grep -o "^$prefix-[^ ]*"); do
    # A process may start another one, or end, between the two commands.
    # shellcheck disable=SC2046 # a list of process ids
    while [ -n "$(ip netns pids "$space")" ]; do kill -KILL $(ip netns pids "$space") 2> /dev/null || true; done
    ip netns delete "$space"
  done
}

on() {
  HOST_DIR=$bed/$1 HADOOP_CONF_DIR=${HOSTS_CONF:-$bed/conf} exec ip netns exec "$prefix-$1" unshare --uts sh -ec '
    hostname "$0"; mount --bind "$HOST_DIR/hosts" /etc/hosts; mount --bind "$HOST_DIR/resolv.conf" /etc/resolv.conf; exec "$@"' "$@"
}

start() {
  bash "$self" on "$1" "${@:3}" < /dev/null >> "$bed/$1/$2.log" 2>&1 &
  echo $! > "$bed/$1/$2.pid"
}

signal() { kill "-$3" "$(cat "$bed/$1/$2.pid")"; }

# ARP still passes, as it would between two hosts whose routers work.
drop() { discard "ether saddr { $(macs_of "$1") } ether daddr { $(macs_of "$2") } ether type != arp ${*:3}"; }

cut_both_ways() { drop "$1" "$2" "${@:3}"; drop "$2" "$1" "${@:3}"; }

loss() { local end; for end in iifname oifname; do discard "$end $1 numgen random mod 100 < $2"; done; }

vanish() { discard "iifname $1"; discard "oifname $1"; }

heal() { inside switch nft 'add table bridge faults; delete table bridge faults'; }

# Many kernels for virtual machines have no netem. So the host gets a bridge of its own, which delay.py links to the switch.
delay() {
  local number; number=$(number_of "$2")
  echo "$1" > "$bed/$2/delay.new"
  mv "$bed/$2/delay.new" "$bed/$2/delay"
  ! ip_of switch link show "bridge$number" &> /dev/null || return 0
  [ -c /dev/net/tun ] || { echo "a delay needs /dev/net/tun" >&2; exit $NOT_POSSIBLE; }
  ip_of switch link add name "bridge$number" up type bridge mcast_snooping 0
  inside switch python3 "$(dirname "$self")/delay.py" "near$number" "far$number" "$bed/$2/delay" &> "$bed/$2/delay.log"
  ip_of switch link set "near$number" master switch txqueuelen 20000 up
  ip_of switch link set "far$number" master "bridge$number" txqueuelen 20000 up
  ip_of switch link set dev "$2" master "bridge$number"
}

firewall() {
  inside "$1" nft 'table inet firewall { chain in { type filter hook input priority 0; iif lo accept
    ct state established,related accept; tcp flags & (syn | ack) == syn accept; meta l4proto tcp drop; }; }'
  inside "$1" sysctl -q net.netfilter.nf_conntrack_tcp_loose=0 "net.netfilter.nf_conntrack_tcp_timeout_established=$2"
}

case $1 in
  up | down | on | start | signal | drop | loss | vanish | heal | delay | firewall) "$@" ;;
  cut) cut_both_ways "${@:2}" ;;
  *) usage ;;
esac
