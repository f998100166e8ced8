#!/usr/bin/env bash
# soak.sh [MINUTES [SEED]]: mixed traffic on three namenodes and four datanodes with two disks each. During that time
# daemons are killed, restarted or paused, disks hang or are full, and file descriptors run out. Every byte is compared.
# A table shows the memory and file descriptors of each daemon. The default is one minute; half an hour also shows slow
# leaks.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need gcc
gcc -std=c23 -shared -fPIC -O1 -o "$work/faulty_disk.so" "$here/faulty_disk.c" -ldl
node "$project/tools/testing/dist/soak/main.js" "${1:-1}" "$work/faulty_disk.so" "$work" "${2:-1}"
