#!/usr/bin/env bash
# run.sh                             `npm test`, the files *.ci.test.ts, and the runs of clients/runs.txt that are marked "ci"
# run.sh --all [--resume] [PART...]  all tests and all runs (npm run test:all), or those of these parts. With --resume,
#                                    runs that have already passed on the same code are skipped
# run.sh --all --list                the parts, how many of their runs have passed on this code, and the retries
# run.sh --all --runs                the names of all runs
# run.sh TEXT...                     only the runs that contain one of these texts
#
# Nothing is skipped in silence: a missing program is a failure. A failure is final, except for a time-out, which is tried
# once more at the end and alone. The last lines name every second try, every failure, and every run that the machine
# forbids. The very last is "N passed, N failed".
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
project=$PWD
clients=tools/testing/clients
started=${RFS_TESTS_STARTED:-$EPOCHSECONDS}

# The scripts wait for much of their time, so two run side by side.
CONCURRENT_SCRIPTS=2
# Ends a script that hangs. The longest ones take ten minutes side by side on two slow cores.
SCRIPT_TIMEOUT_S=900
# The exit code of timeout(1), and of a script in which a wait has timed out.
TIMED_OUT=124
# The exit code of a script that the machine forbids, such as a mount without /dev/fuse.
NOT_POSSIBLE=77
# Twelve runs of three minutes, two at a time, fit into a part.
PART_LIMIT_S=1200
SLOW_FILES_IN_PART=9

# Reads and writes tools/testing/results.jsonl, the committed record of --all.
test_record() { node tools/release/dist/test-record/main.js "$@"; }

# Prints "PART ci|all RUN" for each run. The slow test files are found here, so that none can be forgotten.
all_runs() {
  echo 'tests ci npm test'
  echo 'tests ci npm test -- --all .ci.test'
  awk '/^\[/ { part = substr($1, 2, length($1) - 2) } $1 == "ci" || $1 == "all" { $1 = $1; print part, $0 }' "$clients/runs.txt"
  find . -name node_modules -prune -o -name '*.slow.test.ts' -printf '%P\n' | sed 's,/src/,/dist/,; s,ts$,js,' | sort |
    awk -v size=$SLOW_FILES_IN_PART '{ print "slow-" int((NR - 1) / size) + 1, "all slow_tests", $0 }'
}

# runs_of PART: its runs, one in each line
runs_of() { all_runs | sed -n "s/^$1 [a-z]* //p"; }

list_parts() {
  local part passed
  npm run -s build && passed=$(test_record passed) || return
  for part in "${known_parts[@]}"; do
    echo "$part: $(runs_of "$part" | grep -cxFf <(echo "$passed")) of $(runs_of "$part" | wc -l) runs have passed"
  done
  all_runs | cut -d' ' -f3- | test_record summary
}

# The fingerprint of the code under test. It is empty if results are not recorded.
fingerprint=
all= resume= texts=()
mapfile -t known_parts < <(all_runs | cut -d' ' -f1 | uniq)
parts=()
if [ "${1:-}" = --all ]; then
  all=--all
  for word in "${@:2}"; do
    if [ "$word" = --resume ]; then resume=true
    elif [ "$word" = --help ]; then sed -n '2,7s/^# //p' tools/testing/run.sh; exit 0
    elif [ "$word" = --list ]; then list_parts; exit
    elif [ "$word" = --runs ]; then all_runs | cut -d' ' -f3-; exit 0
    elif [[ " ${known_parts[*]} " = *" $word "* ]]; then parts+=("$word")
    else echo "There is no part \"$word\". The parts are: ${known_parts[*]}" >&2; exit 2
    fi
  done
  [ ${#parts[@]} -gt 0 ] || parts=("${known_parts[@]}")
else
  texts=("$@")
fi
# CI=true makes a skipped test a failure. The machine is busy, so failovers are checked for lost data and stale reads
# here, and for the promised two seconds in bench/.
export CI=true FAILOVER_LIMIT_MS=${FAILOVER_LIMIT_MS:-20000}

missing=$(bash tools/testing/missing-packages.sh $all)
if [ -n "$missing" ]; then
  echo "FAILED: programs are missing. On Debian: apt-get install" $missing
  echo "0 passed, 1 failed"
  exit 1
fi

# Scripts run in subshells, so the results are in files, with a line for each passed check, failure and time-out.
logs=$(mktemp -d "${TMPDIR:-/tmp}/rfs-ci-XXXXXX")
touch "$logs"/{passed,failed,timed-out,notes,skipped}
unit_passed=0

step() { printf '\n== %s (after %d s)\n' "$*" $((EPOCHSECONDS - started)); }

fail() { echo "FAILED: $*" | tee -a "$logs/failed"; }

# note TEXT: something for the last lines that is no failure
note() { echo "$*" >> "$logs/notes"; }

# record RUN passed|failed|forbidden LOG [NOTE]: records the result, with the retries that the log names
record() {
  [ -n "$fingerprint" ] || return 0
  { grep -a '^needed a second try' "$3"; echo "${4:-}"; } | test_record add "$fingerprint" "$1" "$2" || fail "$1 was not recorded"
}

daemons() { pgrep -f "$project/tools/rfs/(bin/rfs|dist/main).js" | sort; }

# npm_test RUN: its runner repeats time-outs itself, and names them.
npm_test() {
  local log=$logs/${1// /-}.log code passed
  step "$1"
  $1 > "$log" 2>&1
  code=$?
  [ $code = 0 ] || { sed -n '/failing tests:/,$p' "$log" | head -n 200; tail -n 30 "$log"; }
  grep -E '^slowest|^[0-9]+ passed, [0-9]+ failed$' "$log" | sed 's/^/npm test: /'
  grep '^needed a second try' "$log" >> "$logs/notes"
  passed=$(sed -nE 's/^([0-9]+) passed, [0-9]+ failed$/\1/p' "$log" | tail -n 1)
  unit_passed=$((unit_passed + ${passed:-0}))
  if [ $code = 0 ]; then
    record "$1" passed "$log"
  else
    grep '^FAILED: ' "$log" >> "$logs/failed" || fail "$1"
    record "$1" failed "$log" "$(grep '^FAILED: ' "$log")"
  fi
}

# attempt first|second RUN: runs a line of runs.txt, records its result, and prints it in one piece
attempt() {
  local try=$1 run=$2 words settings=() began=$SECONDS code
  local log=$logs/${run//[\/ ]/-}.$try.log
  read -ra words <<< "$run"
  [[ ${words[0]} != *=* ]] || { settings=("${words[0]}"); words=("${words[@]:1}"); }
  local limit=$SCRIPT_TIMEOUT_S
  [[ ${settings[0]:-} != LIMIT_S=* ]] || limit=${settings[0]#*=}
  # After SIGTERM a script cleans up and ends with 130, or with 1 if it finds that a daemon has crashed.
  env "${settings[@]}" timeout --preserve-status --kill-after=30 $limit \
    bash "$clients/${words[0]}.sh" "${words[@]:1}" > "$log" 2>&1 < /dev/null
  code=$?
  if [ $((SECONDS - began)) -ge $limit ] && [ $code -ge 128 ] && ! grep -q '^WRONG' "$log"; then code=$TIMED_OUT; fi
  {
    step "$run, $((SECONDS - began)) s"
    grep '^needed a second try' "$log" >> "$logs/notes"
    if [ $code = 0 ]; then
      if grep '^ok ' "$log" | tee -a "$logs/passed"; then record "$run" passed "$log"
      else fail "$run has checked nothing"; record "$run" failed "$log" "checked nothing"
      fi
    elif [ $code = $NOT_POSSIBLE ] && [ -z "${texts[*]}" ]; then
      echo "NOT TESTED: $run: $(tail -n 1 "$log")" | tee -a "$logs/notes"
      record "$run" forbidden "$log" "$(tail -n 1 "$log")"
    else
      record "$run" failed "$log" "$([ $code = $TIMED_OUT ] && echo "timed out" || echo "exit code $code")"
      tail -n 30 "$log"
      if [ $code = $TIMED_OUT ] && [ "$try" = first ]; then echo "TIMED OUT: $run"; echo "$run" >> "$logs/timed-out"
      else fail "$run, exit code $code ($log)"
      fi
    fi
  } > "$log.result"
  cat "$log.result"
}

# side_by_side RUN...
side_by_side() {
  local run runs=("$@")
  # Ctrl-C does not reach commands in the background.
  trap 'for job in $(jobs -p); do kill "$job" $(pgrep -P "$job"); done 2> /dev/null; exit 130' INT TERM
  for run in "${runs[@]}"; do
    while [ "$(jobs -pr | wc -l)" -ge $CONCURRENT_SCRIPTS ]; do wait -n; done
    attempt first "$run" &
  done
  wait
  trap - INT TERM
  for run in "${runs[@]}"; do
    [ -e "$logs/${run//[\/ ]/-}.first.log.result" ] || fail "$run has no result"
  done
}

second_tries() {
  local run
  while read -r run; do
    note "needed a second try after a time-out: $run"
    attempt second "$run"
  done < "$logs/timed-out"
  : > "$logs/timed-out"
}

# run_these RUN...
run_these() {
  local run scripts=()
  for run in "$@"; do
    case $run in
      'npm test'*) npm_test "$run" ;;
      LIMIT_S=*) side_by_side "$run" ;;
      *) scripts+=("$run") ;;
    esac
  done
  side_by_side "${scripts[@]}"
  second_tries
}

run_part() {
  local part=$1 runs began=$SECONDS
  mapfile -t runs < <(runs_of "$part" | grep -vxFf "$logs/skipped")
  step "part $part: ${#runs[@]} of $(runs_of "$part" | wc -l) runs"
  run_these "${runs[@]}"
  echo "part $part has taken $((SECONDS - began)) s"
  [ $((SECONDS - began)) -le $PART_LIMIT_S ] || note "part $part has taken more than $PART_LIMIT_S s: divide it in runs.txt"
}

run_parts() {
  local part earlier
  npm run -s build || { fail "npm run build"; return; }
  fingerprint=$(test_record fingerprint) || note "NOT RECORDED: the code has uncommitted changes"
  if [ -n "$resume" ]; then
    test_record passed > "$logs/skipped" || { fail "the record cannot be read"; return; }
    earlier=$(for part in "${parts[@]}"; do runs_of "$part"; done | grep -cxFf "$logs/skipped")
    note "$earlier runs had already passed on this code, and were skipped"
  fi
  for part in "${parts[@]}"; do run_part "$part"; done
}

# Prints the runs that contain one of the texts, or without texts those of .ci/run.
chosen_runs() {
  if [ ${#texts[@]} = 0 ]; then all_runs | sed -n 's/^[^ ]* ci //p'
  else all_runs | cut -d' ' -f3- | grep -Ff <(printf '%s\n' "${texts[@]}")
  fi
}

# nothing_left_behind PIDS: no daemon runs but these. Those that are ending may take a moment.
nothing_left_behind() {
  local left
  for _ in $(seq 60); do
    left=$(comm -13 <(echo "$1") <(daemons))
    [ -n "$left" ] || return 0
    sleep 1
  done
  ps -o pid,etimes,args -p $left
  kill -9 $left 2> /dev/null
  fail "daemons were left running"
}

before=$(daemons)
step "Apache Hadoop's jars"
tools/testing/compat/setup.sh || fail "tools/testing/compat/setup.sh"
if [ -n "$all" ]; then
  run_parts
else
  mapfile -t runs < <(chosen_runs)
  [ ${#runs[@]} -gt 0 ] || fail "no line of $clients/runs.txt contains ${texts[*]}"
  run_these "${runs[@]}"
fi
nothing_left_behind "$before"

step "result"
passed=$((unit_passed + $(wc -l < "$logs/passed")))
failed=$(wc -l < "$logs/failed")
problems=$(cat "$logs/notes" "$logs/failed")
if [ -z "$problems" ]; then rm -rf "$logs"; else printf 'logs: %s\n%s\n' "$logs" "$problems"; fi
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
