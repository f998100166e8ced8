"""controller.py SCENARIO PROJECT WORK DESCRIPTION RFS: see controller.sh."""
import contextlib
import getpass
import http.client
import json
import signal
import subprocess
import sys
import threading
import time
import urllib.request
from pathlib import Path

from cluster import Daemon
from prometheus import Prometheus, fail

project, work, described, rfs = Path(sys.argv[2]), Path(sys.argv[3]), json.loads(sys.argv[4]), sys.argv[5]
nodes = {each["id"]: Daemon(each) for each in described["namenodes"] + described["spares"]}
USER = f"user.name={getpass.getuser()}"


def ask(node, path, method="GET"):
    """The answer of a namenode; None if there is none, or a refusal."""
    url = f"http://{nodes[node].http}{path}{'&' if '?' in path else '?'}{USER}"
    try:
        return json.load(urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=30))
    except OSError:
        return None


def run(*words, text=None):
    return subprocess.run([rfs, *words], input=text, check=True, stdout=subprocess.PIPE, text=True).stdout


def status():
    return ask("namenode1", "/api/v1/federation") or fail("namenode1 does not answer")


def roles(number):
    return {each["name"]: each["role"] for each in status()["nameservices"][number]["members"]}


def controller():
    return status()["controller"] or {"spares": [], "advice": []}


def until(what, condition):
    end = time.monotonic() + 120
    while not condition():
        if time.monotonic() > end:
            fail(f"{what}: {status()}")
        time.sleep(0.3)
    print(f"ok {what}", flush=True)


def check(what, got, wanted):
    if got != wanted:
        fail(f"{what}: got {got}, wanted {wanted}")
    print(f"ok {what}", flush=True)


@contextlib.contextmanager
def reading(paths, pause):
    """For each path a client of namenode1, which lists it after each pause."""
    stop = threading.Event()

    def read(path):
        connection = http.client.HTTPConnection(nodes["namenode1"].http)
        while not stop.wait(pause):
            connection.request("GET", f"/webhdfs/v1{path}?op=LISTSTATUS&{USER}")
            connection.getresponse().read()

    threads = [threading.Thread(target=read, args=(path,), daemon=True) for path in paths]
    for thread in threads:
        thread.start()
    yield
    stop.set()
    for thread in threads:
        thread.join()


def splits():
    """Returns the directory that has gone to ns2."""
    for directory in ("/a", "/b"):
        run("fs", "-mkdir", directory)
        run("fs", "-put", "-", f"{directory}/f", text="data")
    with reading(["/a", "/b"] * 10, 0.2):
        until("the controller moves a hot directory", lambda: [each["state"] for each in status()["moves"]] == ["done"])
        time.sleep(30)
        now = status()
        check("and then stays quiet under the same load", (len(now["moves"]), now["controller"]["advice"]), (1, []))
        print(run("federation", "status"))
    return now["moves"][0]["path"]


def replaces(prometheus, moved):
    until("the spare waits", lambda: controller()["spares"] == ["spare1"])
    first, second = [name for name, role in roles(1).items() if role == "follower"]
    nodes[first].signal(signal.SIGKILL)
    until("it replaces a dead member", lambda: (now := roles(1)).get("spare1") == "follower" and first not in now)
    nodes["spare1"].restart()
    until("it stays in its group after a restart", nodes["spare1"].votes)
    nodes[second].signal(signal.SIGKILL)
    until("its vote makes the quorum", lambda: ask("spare1", f"/webhdfs/v1{moved}/new?op=MKDIRS", "PUT"))
    until("it knows where blocks are", lambda: (ask("spare1", f"/webhdfs/v1{moved}/f?op=OPEN&noredirect=true") or {}).get("Location"))
    until("without a spare there is only advice", lambda: [each["canBeFollowed"] for each in controller()["advice"]] == [False])
    until("its alert fires", lambda: "RfsFederationAdvice" in prometheus.firing())


def outlasts_the_root(prometheus, moved):
    for name in ("namenode1", "namenode2", "namenode3"):
        nodes[name].signal(signal.SIGSTOP)
    try:
        until("without the root group, the overview of ns2 says so",
              lambda: "root nameservice ns1 does not respond" in ask("spare1", "/api/v1/overview")["state"]["text"])
        check("its console still has the mount points", ask("spare1", "/api/v1/federation")["mountPoints"][1]["path"], moved)
        check("ns2 goes on", ask("spare1", f"/webhdfs/v1{moved}/alone?op=MKDIRS", "PUT"), {"boolean": True})
        until("the alert fires", lambda: "RfsFederationNameserviceSilent" in prometheus.firing())
    finally:
        for name in ("namenode1", "namenode2", "namenode3"):
            nodes[name].signal(signal.SIGCONT)
    until("the controller is back", lambda: controller()["advice"])
    check("no alert compares the logs of two groups", prometheus.query('ALERTS{alertname="RfsNamenodeBehind"}'), [])


def federation():
    prometheus = Prometheus(project, work, described | {"namenodes": described["namenodes"] + described["spares"]})
    try:
        for number in range(150):
            ask("namenode1", f"/webhdfs/v1/filler{number}?op=MKDIRS", "PUT")
        moved = splits()
        replaces(prometheus, moved)
        outlasts_the_root(prometheus, moved)
    finally:
        prometheus.stop()
        nodes["spare1"].stop()


def readers():
    run("fs", "-mkdir", "-p", *(f"/a/{number}" for number in range(500)))
    for _ in range(2):
        until("the spare waits", lambda: controller()["spares"] == ["spare1"])
        check("its directory has no assignment", (nodes["spare1"].directory / "name/assignment").exists(), False)
        with reading(["/a"] * 32, 0):
            until("a busy namenode gets it as a reader", lambda: roles(0).get("spare1") == "reader")
        until("it answers reads", lambda: ask("spare1", "/webhdfs/v1/a?op=GETFILESTATUS"))
        until("it is taken away after the load", lambda: "spare1" not in roles(0))


{"federation": federation, "readers": readers}[sys.argv[1]]()
