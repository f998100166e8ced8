#!/usr/bin/env bash
# venv.sh NAME REQUIREMENT... : creates a Python environment with the requirements in ~/.cache/rfs-clients, if it does
# not exist yet. Prints the path of its python. RFS_CLIENTS_CACHE sets another folder.
set -euo pipefail
name=$1; shift
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}
folder=$cache/$name
wanted="$*"
mkdir -p "$cache"
# Two scripts may ask for the same environment at the same time.
exec 9> "$folder.lock"
flock 9
if [ "$(cat "$folder/requirements" 2>/dev/null)" != "$wanted" ]; then
  rm -rf "$folder"
  python3 -m venv "$folder" >&2
  "$folder/bin/pip" install --quiet --no-input "$@" >&2
  echo "$wanted" > "$folder/requirements"
fi
echo "$folder/bin/python"
