# The faults of history.sh. Each gets the leader's host, and lasts until `end_fault`. A majority of the members can always
# reach each other and the clients. Scripts source this file after hosts_lib.sh.
PARTITIONS=(isolated_leader deaf_leader mute_leader bridge leader_without_datanodes paused_leader)
VANISHING=(vanished_leader vanished_follower)
LOSSES=(loss small_mtu)

# followers_of LEADER: the hosts of the other members, with commas
# shellcheck disable=SC2046 # a list of hosts
followers_of() { commas $(printf '%s\n' "${namenodes[@]}" "${journalnodes[@]}" | grep -vx "$1"); }
a_follower_of() { followers_of "$1" | cut -d, -f1; }

fault_isolated_leader() { hosts cut "$1" "$(followers_of "$1")"; }
fault_deaf_leader() { hosts drop "$(followers_of "$1")" "$1"; }
fault_mute_leader() { hosts drop "$1" "$(followers_of "$1")"; }
# The other members still reach both.
fault_bridge() { hosts cut "$1" "$(a_follower_of "$1")"; }
fault_leader_without_datanodes() { hosts drop "$(commas "${datanodes[@]}")" "$1" tcp dport 8020; }
fault_vanished_leader() { hosts vanish "$1"; }
fault_vanished_follower() { hosts vanish "$(a_follower_of "$1")"; }
fault_loss() { hosts loss "$1" 20; }
# Heartbeats pass, and larger messages do not.
fault_small_mtu() { hosts cut "$1" "$(followers_of "$1")" meta length gt 1000; }

fault_delay() {
  delayed=$1
  hosts delay 300 "$1"
}

# The leader continues after the others have replaced it, and cannot learn that.
fault_paused_leader() {
  hosts signal "$1" namenode STOP
  fault_isolated_leader "$1"
  sleep 3
  hosts signal "$1" namenode CONT
}

delayed=
end_fault() {
  hosts heal
  [ -z "$delayed" ] || hosts delay 0 "$delayed"
  delayed=
}

# draw_faults SEED: sets `faults` to two partitions, a vanishing host, a loss and a delay, in a random order
draw_faults() {
  local first at other
  RANDOM=$1
  first=$((2 * $1 % ${#PARTITIONS[@]}))
  faults=("${PARTITIONS[@]:first:2}" "${VANISHING[$1 % 2]}" "${LOSSES[RANDOM % 2]}" delay)
  for at in 4 3 2 1; do
    other=$((RANDOM % (at + 1)))
    read -r "faults[at]" "faults[other]" <<< "${faults[other]} ${faults[at]}"
  done
}
