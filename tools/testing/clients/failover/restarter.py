"""python restarter.py CLUSTER_DIRECTORY RFS PROGRESS...: the rolling restart of docs/operate/start-and-stop.md.
Jobs report their progress to the PROGRESS files, each of which must grow after each step."""
import os
import sys

from cluster import Cluster, ok, until

directory, rfs, *progress = sys.argv[1:]
cluster = Cluster(directory, rfs)
for kind, address in ("namenode", "rpc"), ("datanode", "data"):
    for node in cluster.now()[f"{kind}s"]:
        cluster.rfs("ok-to-stop", "--wait", f"--{kind}", node[address])
        cluster.restart(f"{kind}s", node["id"])
        for file in progress:
            size = os.path.getsize(file)
            until(f"{file} grows after the restart of {node['id']}", lambda: os.path.getsize(file) > size)
        ok(f"the jobs continue after the restart of {node['id']}")
