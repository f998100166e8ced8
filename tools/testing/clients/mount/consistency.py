"""consistency.py MOUNT OTHER_MOUNT: the rules of docs/contributing/mount.md that depend on the kernel."""
import errno
import mmap
import os
import sqlite3
import subprocess
import sys

a, b = sys.argv[1:]


def put(path, content):
    with open(path, "wb") as file:
        file.write(content)


def get(path):
    with open(path, "rb") as file:
        return file.read()


put(f"{a}/table", b"a" * 3_000_000)
with open(f"{b}/table", "rb", buffering=0) as old:
    old.read(10)
    put(f"{a}/table", b"b" * 2_000_000)
    assert get(f"{b}/table") == b"b" * 2_000_000
    try:
        assert old.read() == b"a" * 2_999_990
    except OSError as error:
        assert error.errno == errno.ESTALE
print("ok a reader gets no pages of a new version that another reader has cached")

script = f"""{{
  /bin/echo one; echo two; echo three >> /dev/stdout
  sh -c 'cat {a}/table; touch {a}/table; sync {a}/table' > /dev/null
  head -c 3 {b}/table >&2
}} > {a}/table"""
assert subprocess.run(["bash", "-c", script], capture_output=True).stderr == b"bbb"
assert get(f"{b}/table") == b"one\ntwo\nthree\n"
print("ok only the last close of a redirection publishes it")

with open(f"{a}/table", "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
    mapped[:3] = b"ONE"
assert get(f"{b}/table")[:4] == b"ONE\n"
print("ok a mapping is stored without msync")


def replace_directory(name):
    """Replaces a directory on one mount, after the other has used its names. Returns its path there."""
    os.makedirs(f"{a}/{name}/new")
    put(f"{a}/{name}/new/f", b"new")
    os.mkdir(f"{b}/{name}/current")
    put(f"{b}/{name}/current/f", b"old")
    os.rename(f"{a}/{name}/current", f"{a}/{name}/old")
    os.rename(f"{a}/{name}/new", f"{a}/{name}/current")
    return f"{b}/{name}/current"


assert get(replace_directory("read") + "/f") == b"new"
put(replace_directory("rewrite") + "/f", b"newer")
put(replace_directory("create") + "/g", b"newer")
os.remove(replace_directory("remove") + "/f")
os.mkdir(replace_directory("mkdir") + "/d")
for name in "rewrite", "create", "remove", "mkdir":
    assert os.listdir(f"{a}/{name}/old") == ["f"] and get(f"{a}/{name}/old/f") == b"old", name
os.chdir(f"{b}/read/old")
os.rename(f"{a}/read/old", f"{a}/read/older")
put("g", get("f"))
os.chdir("/")
assert get(f"{a}/read/older/g") == b"old"
print("ok a path leads into the directory that has replaced another, and a working directory follows its rename")

# Each connection stays open while the other one commits, and is opened again after an error.
for journal in "delete", "truncate", "persist":
    paths = [f"{mount}/{journal}.db" for mount in (a, b)]

    def connect(path):
        connection = sqlite3.connect(path, isolation_level=None)
        connection.execute(f"pragma journal_mode = {journal}")
        return connection

    connect(paths[0]).execute("create table t(n)").connection.close()
    connections = [connect(path) for path in paths]
    for n in range(6):
        side, other = connections[n % 2], connections[1 - n % 2]
        try:
            side.execute("insert into t values (?)", [n])
        except sqlite3.OperationalError:
            side.close()
            side = connections[n % 2] = connect(paths[n % 2])
            side.execute("insert into t values (?)", [n])
    # This transaction has read the database before the other one commits.
    side.execute("begin").execute("select count(*) from t").fetchall()
    other.close()
    connect(paths[0]).execute("insert into t values (6)").connection.close()
    try:
        side.execute("insert into t values (-1)").execute("commit")
        raise AssertionError("a commit over another version has succeeded")
    except sqlite3.OperationalError:
        side.close()
    rows = connect(paths[1]).execute("select n from t order by n").fetchall()
    assert rows == [(n,) for n in range(7)], (journal, rows)
print("ok SQLite on two mounts loses no committed row")
