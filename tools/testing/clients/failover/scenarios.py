"""What happens to the namenodes while clients write. `single` is the only namenode that some of the clients know."""
import os
import random
import shutil
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import ok, until, wrong
from marker import Marker, Reader
from upgrade import upgrade  # run.py finds all scenarios in this module.

# The limit for the median. A single pause may take twice as long. It detects a stuck failover; bench/ measures the latency.
LIMIT_MS = int(os.environ.get("FAILOVER_LIMIT_MS", "20000"))


def kill(cluster, load, single, count):
    """The leader is killed with -9, again and again."""
    times = []
    for _ in range(count):
        cluster.whole()
        leader = cluster.leader_besides(single)
        time.sleep(random.uniform(0.2, 1))
        times.append(cluster.kill(leader))
        load.going(times[-1])
        until("the killed one is started again", lambda: cluster.node(leader)["pid"] != 0)
    load.stop()
    load.pauses(times, "kill -9 of the leader", LIMIT_MS)


def store_killed(cluster, load, single, count):
    """With STORE=postgres: PostgreSQL is killed with -9 and starts again, alone and together with the leader."""
    def postgres(command):
        script = os.path.join(os.path.dirname(__file__), "../../compat/postgres.sh")
        subprocess.run([script, command, os.environ["POSTGRES_DIRECTORY"]], check=True, stdout=subprocess.DEVNULL)

    for _ in range(count):
        for with_leader in (False, True):
            cluster.whole()
            leader = cluster.leader_besides(single)
            postgres("kill")
            if with_leader:
                cluster.kill(leader)
            time.sleep(random.uniform(1, 3))
            postgres("up")
            load.going()
            ok(f"all clients go on after kill -9 of PostgreSQL{' and the leader' if with_leader else ''}")
    load.stop()


def frozen(cluster, load, single, count):
    """The leader hangs until all clients have gone on without it, as if its machine were gone."""
    times = []
    for _ in range(count):
        cluster.whole()
        pid = cluster.node(cluster.leader_besides(single))["pid"]
        time.sleep(random.uniform(0.2, 1))
        os.kill(pid, signal.SIGSTOP)
        try:
            times.append(int(time.time() * 1000))
            load.going(times[-1])
        finally:
            os.kill(pid, signal.SIGCONT)
    load.stop()
    load.pauses(times, "the leader froze", LIMIT_MS)


def hang(cluster, load, single, count):
    """The leader is paused in the middle of its work. When it continues, it must not give outdated answers."""
    times = []
    reads = 0
    for number in range(count):
        cluster.whole()
        leader = cluster.leader_besides(single)
        marker = Marker(f"/marker/{number}", cluster.node(single)["http"])
        readers = [Reader(cluster.node(leader), kind) for kind in ("web", "web", "native", "native")]
        for reader in readers:
            if not reader.sees(marker.before):
                wrong(f"{marker.before} is not there before the leader hangs")
        pid = cluster.node(leader)["pid"]
        os.kill(pid, signal.SIGSTOP)
        try:
            times.append(int(time.time() * 1000))
            cluster.leader(other_than=leader)
            marker.move()
            with ThreadPoolExecutor(len(readers)) as pool:
                # The reads wait in the connections of the leader that hangs. It answers them first when it continues.
                watches = [pool.submit(reader.watch, marker, 2) for reader in readers]
                time.sleep(0.3)
                os.kill(pid, signal.SIGCONT)
                reads += sum(each.result() for each in watches)
        finally:
            os.kill(pid, signal.SIGCONT)
        load.going()
    load.stop()
    ok(f"{reads} reads at {count} leaders that woke up, none of them old")
    # Clients that are connected to the paused leader wait for it, as with any server.
    load.pauses(times, "SIGSTOP of the leader", 0, [name for name in load.names if name.endswith("-all")])
    load.pauses(times, "SIGSTOP of the leader", LIMIT_MS, [name for name in load.names if name.endswith("-one")])


def each_in_turn(cluster, load, single, count):
    """Every member of the group is killed with -9, one at a time."""
    times = []
    for _ in range(count):
        for name in cluster.names():
            cluster.whole()
            times.append(cluster.kill(name))
            load.going(times[-1])
            until("the killed one is started again", lambda: cluster.node(name)["pid"] != 0)
    load.stop()
    load.pauses(times, "kill -9 of one member after another", LIMIT_MS)


def handover(cluster, load, single, count):
    """Leadership is transferred, with rfs's command and with Hadoop's."""
    times = []
    for number in range(count):
        cluster.whole()
        times.append(int(time.time() * 1000))
        if number % 2 == 0:
            cluster.transfer()
        else:
            leader = cluster.leader()
            names = [node["id"] for node in cluster.now()["namenodes"] if node["state"] != "journal"]
            cluster.rfs("haadmin", "-failover", leader, next(name for name in names if name != leader))
        load.going(times[-1])
    load.stop()
    load.pauses(times, "planned hand-over", LIMIT_MS)


def rolling(cluster, load, single, count):
    """Every namenode and datanode is shut down and restarted, one after the other. No client may get an error."""
    restart(cluster, load, ("namenodes", "datanodes"), count)


def rolling_datanodes(cluster, load, single, count):
    """Every datanode is restarted, also with clients that know only one namenode and never try again."""
    restart(cluster, load, ("datanodes",), count)


def restart(cluster, load, kinds, count):
    times = []
    for _ in range(count):
        for kind in kinds:
            for name in [node["id"] for node in cluster.now()[kind]]:
                cluster.whole()
                times.append(int(time.time() * 1000))
                cluster.restart(kind, name)
                load.going(times[-1])
    load.stop()
    load.pauses(times, "a restart", 0)


def lost_directory(cluster, load, single, count):
    """The directory of a namenode is deleted. It must come back as a new member."""
    for number in range(count):
        cluster.whole()
        leader = cluster.leader_besides(single)
        others = [name for name in cluster.names() if name not in (single, leader)]
        name = leader if number % 2 == 0 else others[0]
        before = {member["name"]: member["id"] for member in cluster.members()}
        node = cluster.node(name)
        cluster.kill(name)
        shutil.rmtree(f"{node['dir']}/name")
        load.going()
        cluster.whole()
        after = {member["name"]: member["id"] for member in cluster.members()}
        if after[name] == before[name]:
            wrong(f"{name} lost its disk and votes under its old id")
    load.stop()
    ok(f"{count} namenodes lost their directories and joined again under new ids")


def torn_tail(cluster, load, single, count):
    """Killed nodes have a partly written entry at the end of their journal. Then one loses durable entries too."""
    for number in range(count):
        name, segment = stopped_journal(cluster, single)
        tear(segment, number)
        load.going()
        until("the killed one is started again", lambda: cluster.node(name)["pid"] != 0)
        cluster.whole()
    ok(f"{count} journals with torn ends were started from")
    name, segment = stopped_journal(cluster, single)
    log = f"{cluster.directory}/logs/{name}.log"
    before = reported_losses(log)
    os.truncate(segment, len(written(segment)) * 3 // 4)
    until("the one without some of what it had acknowledged reports the loss", lambda: reported_losses(log) > before)
    load.going()
    cluster.whole()
    load.stop()
    ok("a member whose journal has lost durable entries recovers them from the others")


def full_disk(cluster, load, single, count):
    """The disk with a journal is full: first that of a follower, then that of the leader."""
    directory = os.environ["SMALL_DISK"]
    name = os.path.basename(directory)
    for number in range(count):
        cluster.whole()
        leader = cluster.leader()
        if number % 2 == 0 and leader == name:
            cluster.transfer(single)
        if number % 2 == 1 and leader != name:
            cluster.transfer(name)
        at = int(time.time() * 1000)
        with open(f"{directory}/fill", "wb", buffering=0) as file:
            try:
                while file.write(bytes(4096)):
                    pass
            except OSError:
                pass
        load.going(at)
        time.sleep(3)
        load.going()
        os.remove(f"{directory}/fill")
        cluster.whole()
        load.pauses([at], f"a full disk under the {'leader' if number % 2 else 'follower'}", 0)
    load.stop()


def stopped_journal(cluster, single):
    """Kills a follower with -9. Returns its name and the segment that it was writing."""
    cluster.whole()
    leader = cluster.leader_besides(single)
    name = next(name for name in cluster.names() if name not in (single, leader))
    directory = f"{cluster.node(name)['dir']}/name/journal"
    cluster.kill(name)
    return name, max((f"{directory}/{file}" for file in os.listdir(directory)), key=os.path.getmtime)


def reported_losses(log):
    with open(log) as file:
        return file.read().count("the journal has lost a write")


def written(path):
    """The written part of a segment, without the reserved zeros after it."""
    with open(path, "rb") as file:
        return file.read().rstrip(b"\0")


def tear(path, number):
    """Appends to the written part what an interrupted write may leave."""
    content = written(path)
    begun = [os.urandom(300), bytes(4096), content[-1000:][: random.randint(1, 999)]]
    with open(path, "r+b") as file:
        file.seek(-len(content) % 8 + len(content))
        file.write(begun[number % len(begun)])
