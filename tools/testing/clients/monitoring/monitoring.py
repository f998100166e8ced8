"""Checks dashboards and alerts with a real Prometheus: monitoring.py PROJECT WORK DESCRIPTION RFS (see monitoring.sh)."""
import json
import math
import re
import sys
import time
from pathlib import Path

from cluster import Cluster
from prometheus import Prometheus, fail
from faults import Faults

SECONDS = 60


def panels(project):
    """Each query of the dashboards, as Grafana would send it."""
    for file in sorted((project / "docker/grafana/dashboards").glob("*.json")):
        for panel in json.loads(file.read_text())["panels"]:
            for target in panel.get("targets", []):
                text = target["expr"].replace("$__rate_interval", "10s").replace("$instance", ".*")
                yield f"{file.stem}: {panel['title']}", text


def check_panels(project, prometheus):
    wanted = list(panels(project))
    end = time.monotonic() + SECONDS
    while True:
        empty = [(name, text) for name, text in wanted if not any(math.isfinite(value) for value in prometheus.query(text))]
        if not empty:
            print(f"ok each of the {len(wanted)} queries of the dashboards gives data", flush=True)
            return
        if time.monotonic() > end:
            fail("panels without data:\n" + "\n".join(f"  {name}: {text}" for name, text in empty))
        time.sleep(0.5)


def main(project, work, described, rfs):
    alerts = (project / "docker/prometheus/alerts.yml").read_text()
    cluster = Cluster(described)
    prometheus = Prometheus(project, work, described)
    try:
        cluster.load()
        check_panels(project, prometheus)
        faults = Faults(cluster, prometheus, rfs, work)
        faults.cause()
        # stores/outage.sh fires those of a remote store, and federation/controller.sh those of a federation.
        # mirror.sh checks that of the mirror, and certificates.sh that of certificates.
        # monitoring/backups.sh fires that of backups, and policies.sh that of access policies.
        # monitoring.sh fires that of saturating reads with recorded series.
        names = set(re.findall(r"alert: (?!RfsStore|RfsFederation|RfsMirror|RfsBackup|RfsPolicies|RfsCertificate|RfsReadsSaturate)(\w+)", alerts))
        if names != faults.fired:
            fail(f"alerts that never fired: {sorted(names - faults.fired)}")
        print(f"ok all {len(names)} alerts have fired")
    finally:
        prometheus.stop()
        cluster.stop()


main(Path(sys.argv[1]), Path(sys.argv[2]), json.loads(sys.argv[3]), sys.argv[4])
