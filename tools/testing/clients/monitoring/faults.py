"""Causes the fault of each alert, and waits until the alert fires."""
import os
import re
import resource
import signal
import subprocess
import threading
import time
from contextlib import suppress

from prometheus import fail

SECONDS = 60
DAMAGED_NAME = "name-to-damage"
# Without their waiting times, these also fire for a moment when the machine is busy with other programs.
MACHINE_IS_BUSY = {"RfsJournalSlow", "RfsDaemonBusy", "RfsCallsSentBack", "RfsNamenodeBehind", "RfsBlocksInDanger"}


class Faults:
    def __init__(self, cluster, prometheus, rfs, work):
        self.cluster, self.prometheus, self.rfs, self.work = cluster, prometheus, rfs, work
        self.fired = set()

    def fires(self, what, *alerts, meanwhile=lambda: time.sleep(0.3)):
        """Waits until these alerts fire."""
        end = time.monotonic() + SECONDS
        while not set(alerts) <= (now := self.prometheus.firing()):
            if time.monotonic() > end:
                fail(f"{what}: {sorted(set(alerts) - now)} did not fire, only {sorted(now)}")
            meanwhile()
        self.fired.update(alerts)
        print(f"ok {what}: {', '.join(alerts)}", flush=True)

    def wait_for(self, what, is_there):
        end = time.monotonic() + SECONDS
        while not is_there():
            if time.monotonic() > end:
                fail(f"{what}: waited for {SECONDS} s")
            time.sleep(0.2)

    def cause(self):
        # A scrape that takes too long lets a daemon seem down for a moment.
        self.wait_for("no alert of a healthy cluster", lambda: self.prometheus.firing() <= MACHINE_IS_BUSY | {"RfsAuditLinesLost"})
        self.fires("full disk of the audit log", "RfsAuditLinesLost")
        # The row has to be in the store files by the time that it is damaged.
        subprocess.run([self.rfs, "fs", "-mkdir", "-p", f"/unused/{DAMAGED_NAME}"], check=True)
        self.safe_mode()
        self.throttled_user()
        self.failing_lifecycle()
        self.full_disks()
        self.few_descriptors()
        self.overdue_scan()
        self.repaired_member()
        self.lost_disk()
        self.lost_name_directory()
        self.failing_journals()
        self.damaged_replicas()
        self.dead_datanodes()
        self.damaged_namespace()
        self.dead_namenodes()

    def safe_mode(self):
        subprocess.run([self.rfs, "dfsadmin", "-safemode", "enter"], check=True, stdout=subprocess.DEVNULL)
        self.fires("safe mode", "RfsSafeMode")
        subprocess.run([self.rfs, "dfsadmin", "-safemode", "leave"], check=True, stdout=subprocess.DEVNULL)

    def throttled_user(self):
        subprocess.run([self.rfs, "throttle", "etl", "100"], check=True, stdout=subprocess.DEVNULL)
        self.fires("a throttled user", "RfsUserThrottled")
        subprocess.run([self.rfs, "throttle", "etl", "off"], check=True, stdout=subprocess.DEVNULL)

    def failing_lifecycle(self):
        """A directory with a rule gets another owner. Its next pass is due at once, because it has another name too."""
        for words in ["fs -mkdir /ruled", "lifecycle -set -path /ruled -expire 1d", "fs -chown nobody /ruled", "fs -mv /ruled /given"]:
            subprocess.run([self.rfs, *words.split()], check=True, stdout=subprocess.DEVNULL)
        self.fires("a lifecycle rule of a former owner", "RfsLifecycleFails")

    def full_disks(self):
        """Each datanode has a small disk of its own. Other files fill them."""
        others = [each.directory / "other-files" for each in self.cluster.datanodes]
        for file in others:
            disk = os.statvfs(file.parent)
            with open(file, "wb") as other:
                os.posix_fallocate(other.fileno(), 0, disk.f_bavail * disk.f_frsize - disk.f_blocks * disk.f_frsize // 50)
        self.fires("full disks", "RfsDatanodeFull", "RfsSpaceLow")
        for file in others:
            file.unlink()

    def few_descriptors(self):
        daemon = self.cluster.datanodes[1].pid
        before = resource.prlimit(daemon, resource.RLIMIT_NOFILE)
        opened = len(os.listdir(f"/proc/{daemon}/fd"))
        resource.prlimit(daemon, resource.RLIMIT_NOFILE, (opened + 5, before[1]))
        self.fires("few file descriptors", "RfsFilesRunOut")
        resource.prlimit(daemon, resource.RLIMIT_NOFILE, before)

    def overdue_scan(self):
        """No disk can be scanned in a millisecond."""
        datanode = self.cluster.datanodes[0]
        datanode.restart(["-D", "dfs.datanode.directoryscan.interval=1ms"])
        self.fires("a scan that cannot keep its interval", "RfsScanOverdue")
        datanode.restart(["-D", "dfs.datanode.directoryscan.interval=6h"])

    def repaired_member(self):
        subprocess.run([self.rfs, "haadmin", "-repair", "namenode3"], check=True, stdout=subprocess.DEVNULL)
        self.fires("a member whose state is replaced", "RfsMemberRepaired")

    def lost_disk(self):
        """A datanode starts, but there is a file where one of its disks should be."""
        datanode = self.cluster.datanodes[1]
        (self.work / "lost").write_text("")
        datanode.restart(["--data-dir", f"{datanode.directory}/data,{self.work}/lost", "-D", "dfs.datanode.failed.volumes.tolerated=1"])
        self.fires("a lost disk of a datanode", "RfsVolumeFailed")

    def lost_name_directory(self):
        namenode, second = self.cluster.namenodes[1], self.work / "second-name"
        namenode.restart(["--name-dir", f"{namenode.directory}/name,{second}"])
        self.wait_for(f"the vote of {namenode.http}", namenode.votes)
        second.rename(self.work / "lost-name")
        self.fires("a lost name directory", "RfsNameDirectoryFailed")

    def failing_journals(self):
        """Two of three namenodes get disks that can be made to hang (faulty_disk.c). One of them has two name directories."""
        states = self.work / "disks"
        states.write_text("--------")

        def disks(state):
            with open(states, "r+") as file:
                file.write(state)

        for number, namenode in enumerate(self.cluster.namenodes[1:]):
            directories = [str(namenode.directory / "name") if each == number else "/none" for each in range(2)]
            namenode.restart(environment={"LD_PRELOAD": f"{self.work}/faulty_disk.so", "UV_USE_IO_URING": "0",
                                          "FAULTY_DISKS": ":".join([str(states), *directories])})
            self.wait_for(f"the vote of {namenode.http}", namenode.votes)

        def slow():
            disks("h-")
            time.sleep(0.4)
            disks("--")
            time.sleep(0.1)

        self.fires("a slow disk of a namenode", "RfsJournalSlow", meanwhile=slow)
        disks("h-")
        self.fires("a disk that does not answer", "RfsDiskSilent", "RfsNamenodeBehind", "RfsMemberUnhealthy")
        disks("hh")
        # Nothing is committed now. These changes are large and have to wait.
        for number in range(200):
            path = "/wait" + f"/{number:0200}" * 30
            threading.Thread(target=self.cluster.web, args=("PUT", path, "MKDIRS"), daemon=True).start()
        self.fires("too many changes that wait", "RfsChangesRefused")
        disks("--")

    def write(self, path, data):
        return self.cluster.web("PUT", path, "CREATE&replication=1&overwrite=true", data) is not None

    def damaged_replicas(self):
        for number in range(12):
            # The namenodes may still be busy with what had to wait.
            self.wait_for("a new file", lambda: self.write(f"/one/{number}", b"y" * 300_000))
        self.cluster.web("PUT", "/three", "CREATE&replication=3", b"z")
        replicas = [file for each in self.cluster.datanodes for file in each.directory.rglob("blk_*")]
        for file in replicas:
            # The datanodes may still be deleting replicas of the earlier faults.
            with suppress(FileNotFoundError):
                if file.suffix != ".meta" and file.stat().st_size == 300_000:
                    with open(file, "r+b") as replica:
                        replica.seek(150_000)
                        replica.write(b"!")
        for number in range(12):
            self.cluster.web("GET", f"/one/{number}", "OPEN")
        self.fires("damaged replicas", "RfsReplicasDamaged", "RfsBlocksCorrupt")

    def dead_datanodes(self):
        datanodes = self.cluster.datanodes

        def pause():
            datanodes[2].signal(signal.SIGSTOP)
            time.sleep(0.5)
            datanodes[2].signal(signal.SIGCONT)
            time.sleep(0.2)

        self.fires("a daemon without CPU time", "RfsDaemonBusy", meanwhile=pause)
        for datanode in datanodes[:2]:
            datanode.signal(signal.SIGKILL)
        self.fires("two dead datanodes", "RfsDatanodeDown", "RfsBlocksMissing", "RfsBlocksInDanger")

    def damaged_namespace(self):
        """The same row is damaged in all stores, so no member can repair another. The pause keeps the pages in place."""
        for namenode in self.cluster.namenodes:
            namenode.signal(signal.SIGSTOP)
            for file in namenode.directory.rglob("data.mdb"):
                with open(file, "r+b") as store:
                    for found in re.finditer(DAMAGED_NAME.encode(), store.read()):
                        os.pwrite(store.fileno(), b"!", found.end() - 1)
            namenode.signal(signal.SIGCONT)
        subprocess.run([self.rfs, "haadmin", "-verify"], capture_output=True, timeout=SECONDS)
        self.fires("a row that is damaged on all namenodes", "RfsNamespaceUntrusted")

    def dead_namenodes(self):
        namenodes = self.cluster.namenodes
        namenodes[0].signal(signal.SIGKILL)
        self.fires("a dead namenode", "RfsNamenodeDown")
        namenodes[1].signal(signal.SIGKILL)
        self.fires("no majority", "RfsNoLeader", "RfsCallsSentBack")
