"""python killer.py CLUSTER_DIRECTORY RFS SAID KILLED [SPARED]: waits until a job has written to the file SAID.
Then kills the leader with -9 again and again, and writes a line to KILLED each time. The namenode SPARED is never
killed: if it is the leader, it transfers leadership first."""
import os
import sys
import time

from cluster import Cluster, until

directory, rfs, said, killed, *spared = sys.argv[1:]
cluster = Cluster(directory, rfs)
until("the job has begun", lambda: open(said).read(), 200)
while True:
    leader = cluster.leader_besides(*spared) if spared else cluster.leader()
    cluster.kill(leader)
    with open(killed, "a") as file:
        print(leader, file=file)
    until("it is started again", lambda: cluster.node(leader)["pid"] != 0)
    cluster.whole()
    time.sleep(float(os.environ.get("PAUSE_S", 1)))
