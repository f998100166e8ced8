#!/usr/bin/env bash
# flink.sh VERSION: a Flink job writes files and checkpoints, while the leader of three namenodes is killed again and
# again. The job itself breaks too, and continues from its checkpoints. In the end, each number must be there once.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/flink_lib.sh"
UP_OPTIONS="--namenodes 3"
start_cluster 3
cd "$work"
start_flink "$1"
start_killer "$work/flink.out"
check_flink "$1"
[ -s killed ] || { cat killer.log >&2; wrong "no leader was killed"; }
same "$(sort -u flink.out | wc -l) attempts" "3 attempts" "the job broke twice, while leaders were killed $(wc -l < killed) times"
