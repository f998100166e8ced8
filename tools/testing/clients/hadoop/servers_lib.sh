# Starts Java servers beside the cluster, and kills them when the script exits.
declare -A server_pids=()

# start_server NAME COMMAND...: runs the command in the background, with its output in $work/NAME.log
start_server() {
  "${@:2}" > "$work/$1.log" 2>&1 &
  server_pids[$1]=$!
}

# wait_for_server NAME COMMAND...: repeats the command until it succeeds. Fails at once if the server has exited.
wait_for_server() {
  is_ready() {
    kill -0 "${server_pids[$1]}" 2> /dev/null || wrong "$1 has exited: $(tail -n 30 "$work/$1.log")"
    "${@:2}"
  }
  WAIT_S=600 wait_for is_ready "$@"
}

cleanup() { [ ${#server_pids[@]} = 0 ] || { kill -9 "${server_pids[@]}"; wait "${server_pids[@]}"; } 2> /dev/null; }
