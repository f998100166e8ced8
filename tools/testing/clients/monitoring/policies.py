"""policies.py PROJECT WORK DESCRIPTION: the alerts about access policies (see policies.sh)."""
import json
import sys
from pathlib import Path

from prometheus import Prometheus, wait_for

project, work, described = Path(sys.argv[1]), Path(sys.argv[2]), json.loads(sys.argv[3])
prometheus = Prometheus(project, work, described)
try:
    wait_for("Prometheus sees the policies", lambda: prometheus.query("rfs_policies_version == 7"))
    (work / "policies.json").rename(work / "away")
    wait_for("the alert fires while they cannot be read", lambda: "RfsPoliciesOld" in prometheus.firing())
    (work / "away").rename(work / "policies.json")
    wait_for("it ends when they can", lambda: "RfsPoliciesOld" not in prometheus.firing())
    (work / "policies.json").write_text('{"policies": [], "serviceConfig": {"ranger.plugin.audit.filters": "["}}')
    wait_for("a setting without effect raises an alert", lambda: "RfsPoliciesPartlyIgnored" in prometheus.firing())
finally:
    prometheus.stop()
