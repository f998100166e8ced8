#!/usr/bin/env bash
# writers.sh [FSX_OPERATIONS]: programs that do not write in order, run by an ordinary user. With a number, also a large
# file, restic, fsx and a mount that is killed. A second mount stands for another machine.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
need git setpriv sqlite3
python=$("$clients/venv.sh" writers pandas openpyxl h5py)
start_cluster 1 dfs.replication=1 dfs.blocksize=4m
"$rfs" fs -mkdir /home; "$rfs" fs -chown daemon:daemon /home
start_mount a /home --allow-other
start_mount b /home
a=$work/a b=$work/b
install -d -o daemon "$work/local"; cd "$work/local"
# It may still read the programs, which can be in root's home. The mount sees only its user id.
plain() {
  HOME=$work/local setpriv --reuid daemon --regid daemon --clear-groups \
    --inh-caps +dac_read_search --ambient-caps +dac_read_search "$@"
}

commit() {
  plain sh -c "seq $1 > origin/numbers && echo $1 > origin/file-$1"
  plain git -C origin add .; plain git -C origin -c user.name=a -c user.email=a@example.com commit -qm "$1"
}
plain git init -q origin; commit 1000
plain git clone -q --template= "file://$PWD/origin" "$a/clone"
commit 2000; plain git -C "$a/clone" pull -q
# A thin pack is completed in place.
commit 3000; plain git -C "$a/clone" -c fetch.unpackLimit=1 pull -q
plain git -C "$a/clone" gc -q; plain git -C "$a/clone" fsck --strict
same "$(plain git -C "$a/clone" status --short)$(digest < "$b/clone/numbers")" "$(seq 3000 | digest)" "git clone, pull and gc"

plain sqlite3 "$a/db" "create table t(n); insert into t select value from generate_series(1, 5000); create index i on t(n)"
sqlite3 "$b/db" "delete from t where n > 100; vacuum"
plain sqlite3 "$a/db" "pragma journal_mode = wal; update t set n = 2 * n" > /dev/null
same "$(sqlite3 "$b/db" "pragma integrity_check; select sum(n) from t" | xargs)" "ok 10100" "SQLite, from two mounts in turn"

plain "$python" "$here/writers.py" write "$a"
"$python" "$here/writers.py" read "$b"
"$python" "$here/consistency.py" "$a" "$b"
[ $# = 1 ] || { no_bugs; exit; }

plain "$python" -c "import numpy; numpy.savez('$a/large.npz', numbers=numpy.arange(125_000_000))"
same "$("$python" -c "import numpy; print(numpy.load('$b/large.npz')['numbers'][-1])")" 124999999 "savez of 1 GB"
rm "$a/large.npz"

need restic
mkdir tree; random_bytes 20 > tree/large; seq 1000 > tree/small; chown -R daemon:daemon tree
export RESTIC_PASSWORD=secret RESTIC_REPOSITORY=$a/repository
plain restic -q init > /dev/null; plain restic -q backup tree; plain restic -q restore latest --target "$a/restored"
same "$(cat "$b"/restored/tree/* | digest)" "$(cat tree/* | digest)" "restic backup and restore"

cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/fsx
[ -x "$cache/bin/fsx" ] || { need cargo; cargo install --quiet --locked --root "$cache" fsx@0.3.2; }
plain "$cache/bin/fsx" -vv -N "$1" -S 1 -f "$here/fsx.toml" -P "$PWD" "$a/fsx" 2>&1 |
  tee "$work/fsx" | sed -un '0~5000p' || wrong "fsx: $(tail "$work/fsx")"
same "$(digest < "$b/fsx")" "$(digest < "$a/fsx")" "fsx, $1 operations"

echo old > "$b/rewritten"
exec {input}> >(exec cat > "$b/rewritten" 2> /dev/null)
echo "half of the new" >&$input
has_half() { [ "$(cat "$b/rewritten")" = "half of the new" ]; }
wait_for has_half
kill -9 "${mount_pids[1]}"; wait "${mount_pids[1]}" 2> /dev/null || true
same "$(cat "$a/rewritten")$(ls -A "$work/spool")" old "a killed mount leaves the old content, and nothing in the spool"
no_bugs
