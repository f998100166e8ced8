"""python run.py SCENARIO COUNT WORK_DIRECTORY CLUSTER_DIRECTORY RFS GO_WRITER"""
import os
import sys

import scenarios
from cluster import Cluster
from load import SURFACES_BROKEN_CONNECTIONS, Load

scenario, count, work, directory, rfs, go_writer = sys.argv[1:]
KINDS = ["java-all", "java-one", "native-all", "native-one", "go-all", "go-one", "web-all", "web-one"]
# In these scenarios every namenode is down for a while, so no client may depend on a single one.
NO_SINGLE = ["each_in_turn", "rolling", "upgrade"]
# In these scenarios nothing is killed, so no client may get an error.
IN_ORDER = ["handover", "rolling", "rolling_datanodes", "upgrade"]
if scenario in NO_SINGLE:
    KINDS = [kind for kind in KINDS if kind.endswith("-all")]
kinds = os.environ.get("CLIENTS", " ".join(KINDS)).split()
cluster = Cluster(directory, rfs)
single = cluster.names()[1]
cluster.whole()
load = Load(cluster, work, sys.executable, go_writer, single, kinds)
try:
    load.going()
    getattr(scenarios, scenario)(cluster, load, single, int(count))
    load.no_errors(() if scenario in IN_ORDER else SURFACES_BROKEN_CONNECTIONS)
    cluster.whole()
    cluster.healthy()
    load.check(cluster.node(single)["rpc"])
finally:
    load.kill()
