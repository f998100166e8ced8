#!/usr/bin/env bash
# Installs the version of Zig that compiles the prebuilt addons, from PyPI into ~/.cache/rfs-clients. Prints its directory.
set -euo pipefail
# Users run this to install rfs, and need not have the Python of the tests.
python=$(RFS_CLIENTS_PYTHON=python3 bash "$(dirname "${BASH_SOURCE[0]}")/../testing/clients/venv.sh" zig ziglang==0.17.0)
"$python" -c 'import ziglang; print(ziglang.__path__[0])'
