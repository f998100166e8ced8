# Replaces `fs` of ../lib.sh with a version that runs all commands in one JVM, whose start costs 3 s of CPU time. Source this file
# after start_cluster. The commands must run one at a time and without input, and keep the environment and directory of this moment.
mkfifo "$work/shell.responses"
# The JVM ends with this script, which holds its standard input.
exec {shell_requests}> >(hadoop "$clients/hadoop/SharedShell.java" "$work"/shell.{out,err} > "$work/shell.responses")
exec {shell_responses}< "$work/shell.responses"

fs() {
  local code
  printf '%s\0' org.apache.hadoop.fs.FsShell - - $# "$@" >&"$shell_requests"
  read -r -u "$shell_responses" code || wrong "Hadoop's shell has exited during: $*"
  cat "$work/shell.out"
  cat "$work/shell.err" >&2
  return "$code"
}
