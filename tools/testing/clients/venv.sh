#!/usr/bin/env bash
# venv.sh NAME REQUIREMENT... : creates a Python environment with the requirements in ~/.cache/rfs-clients, if it does
# not exist yet. Prints the path of its python. RFS_CLIENTS_CACHE sets another directory, and RFS_CLIENTS_PYTHON another Python.
set -euo pipefail
name=$1; shift
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}
directory=$cache/$name
# h5py and PyIceberg have no builds for a later Python than that of .python-version. pyenv reads the file in the current directory.
python=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." &&
  "${RFS_CLIENTS_PYTHON:-python$(< .python-version)}" -c 'import sys; print(sys.executable)')
wanted="$python $*"
mkdir -p "$cache"
# Two scripts may ask for the same environment at the same time.
exec 9> "$directory.lock"
flock 9
if [ "$(cat "$directory/requirements" 2>/dev/null)" != "$wanted" ]; then
  rm -rf "$directory"
  "$python" -m venv "$directory" >&2
  "$directory/bin/pip" install --quiet --no-input "$@" >&2
  echo "$wanted" > "$directory/requirements"
fi
echo "$directory/bin/python"
