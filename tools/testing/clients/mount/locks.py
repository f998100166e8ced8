"""locks.py MOUNT OTHER_MOUNT: the locks of fcntl(2) and flock(2), within a mount and between two."""
import fcntl
import os
import signal
import sqlite3
import subprocess
import sys

a, b = sys.argv[1:]
os.mkdir(f"{a}/locks")
here, there = f"{a}/locks/f", f"{b}/locks/f"
open(here, "w").close()


def in_child(path, call, **options):
    program = f"import fcntl; from fcntl import *; f = open({path!r}, 'r+'); {call}"
    return subprocess.Popen([sys.executable, "-c", program], stderr=subprocess.PIPE, text=True, **options)


def is_granted(path, call):
    child = in_child(path, call)
    errors = child.communicate()[1]
    assert child.returncode == 0 or "BlockingIOError" in errors, errors
    return child.returncode == 0


with open(here, "r+") as file:
    fcntl.lockf(file, fcntl.LOCK_EX, 30)
    fcntl.lockf(file, fcntl.LOCK_UN, 10, 10)
    granted = [is_granted(here, f"lockf(f, LOCK_SH | LOCK_NB, 10, {start})") for start in (0, 10, 20, 30)]
    assert granted == [False, True, False, True], granted
    assert not is_granted(there, "lockf(f, LOCK_EX | LOCK_NB, 1, 99)")
    assert os.listdir(f"{b}/locks") == ["f"]
    open(here).close()
    assert is_granted(there, "lockf(f, LOCK_EX | LOCK_NB)")
print("ok a write lock excludes its range on one mount and all writers on another, until any descriptor is closed")

for path in here, there:
    with open(here) as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        assert not is_granted(path, "flock(f, LOCK_EX | LOCK_NB)")
        interrupted = in_child(path, "import signal; signal.alarm(1); flock(f, LOCK_EX)")
        waiter = in_child(path, "flock(f, LOCK_EX)")
        assert interrupted.wait() == -signal.SIGALRM
        assert waiter.poll() is None
    assert waiter.wait() == 0
print("ok flock waits for the holder on either mount, and a signal ends the wait")

for journal in "delete", "wal":
    first, second, remote = (sqlite3.connect(f"{m}/locks/{journal}.db", timeout=0, isolation_level=None) for m in (a, a, b))
    first.execute(f"pragma journal_mode = {journal}").fetchall()
    first.execute("create table t(n)")
    first.execute("begin immediate").execute("insert into t values (1)")
    for other in second, remote:
        try:
            other.execute("begin immediate")
            raise AssertionError(f"two transactions write with the journal mode {journal}")
        except sqlite3.OperationalError:
            pass
    remote.close()
    first.execute("commit")
    second.execute("insert into t values (2)")
    assert first.execute("select n from t").fetchall() == [(1,), (2,)]
    first.close()
    second.close()
print("ok SQLite has one writer, on one mount and on two")
