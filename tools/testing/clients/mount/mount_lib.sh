# The scripts of rfs mount source this file after ../lib.sh. They need root, for /dev/fuse and for other users.
need fusermount3
[ "$(id -u)" = 0 ] || not_possible "the scripts of the mount need root"
# The kernel is asked without rfs, so that a fault of rfs mount is never taken for a limit of the machine.
refusal=$(python3 "$clients/mount/may_mount.py" "$work") || not_possible "this machine allows no FUSE mount: $refusal"
chmod 755 "$work"
mounts=()
mount_pids=()

# start_mount NAME PATH [OPTION...]: mounts PATH at $work/NAME. The log is $work/NAME.log.
start_mount() {
  local name=$1 path=$2; shift 2
  mkdir -p "$work/$name"
  rm -f "$work/$name.out"
  "$rfs" mount --spool-dir "$work/spool" "$@" "$path" "$work/$name" > "$work/$name.out" 2> "$work/$name.log" &
  mounts+=("$work/$name"); mount_pids+=($!)
  until [ -s "$work/$name.out" ]; do
    kill -0 $! 2> /dev/null || wrong "rfs mount: $(cat "$work/$name.log")"
    sleep 0.05
  done
}

# fails_with PATTERN NAME COMMAND...: `refused`, with the system's error messages in English
fails_with() { LC_ALL=C refused "$2" "$1" "${@:3}"; }

no_bugs() { same "$(cat "$work"/*.log | grep '"level":"error"' || true)" "" "no mount has logged an error"; }

# Lazily, so that neither a program nor a mount that hangs can hold up the end.
cleanup() {
  local each
  cd /
  for each in "${mounts[@]}"; do fusermount3 -u -z -q "$each" || true; done
  # shellcheck disable=SC2046 # a list of process ids
  kill -9 "${mount_pids[@]}" $(jobs -p | grep -vx "$up_pid") 2> /dev/null || true
}
