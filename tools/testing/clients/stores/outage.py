"""outage.py PROJECT WORK DESCRIPTION RFS: what clients and operators see while PostgreSQL is away (see outage.sh)."""
import getpass
import json
import os
import subprocess
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path

from prometheus import Prometheus, fail

project, work, described, rfs = Path(sys.argv[1]), Path(sys.argv[2]), json.loads(sys.argv[3]), sys.argv[4]


def postgres(command):
    subprocess.run([project / "tools/testing/compat/postgres.sh", command, os.environ["POSTGRES_DIRECTORY"]], check=True,
                   stdout=subprocess.DEVNULL)


def call(method, path, operation):
    url = f"{described['webhdfs']}/webhdfs/v1{path}?op={operation}&user.name={getpass.getuser()}"
    try:
        return json.load(urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=100))
    except urllib.error.HTTPError as error:
        return json.load(error)


def until(what, condition):
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            fail(what)
        time.sleep(0.3)
    print(f"ok {what}", flush=True)


def store_alerts():
    return {name for name in prometheus.firing() if name.startswith("RfsStore")}


prometheus = Prometheus(project, work, described)
try:
    call("PUT", "/new", "MKDIRS")
    until("Prometheus sees the store", lambda: prometheus.query("rfs_store_available") == [1])
    postgres("kill")
    made = 0
    while (answer := call("PUT", f"/new/{made}", "MKDIRS")) == {"boolean": True}:
        made += 1
    if made < 10 or answer["RemoteException"]["exception"] != "RetriableException":
        fail(f"after {made} directories: {answer}")
    if len(call("GET", "/new", "LISTSTATUS")["FileStatuses"]["FileStatus"]) != made:
        fail("the listing while the store is away")
    print(f"ok without the store, {made} changes and a cached read succeed, and the next change is told to retry")
    until("both alerts fire", lambda: store_alerts() == {"RfsStoreUnavailable", "RfsStoreBehind"})
    doctor = subprocess.run([rfs, "doctor"], capture_output=True, text=True)
    if doctor.returncode == 0 or "PostgreSQL:" not in doctor.stdout:
        fail(f"rfs doctor: {doctor.stdout}")
    postgres("up")
    until("changes go on when the store is back", lambda: call("PUT", "/new/later", "MKDIRS") == {"boolean": True})
    until("the alerts end", lambda: not store_alerts())
finally:
    prometheus.stop()
