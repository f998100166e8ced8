"""certificates.py PROJECT WORK DESCRIPTION COMMAND...: see certificates.sh. COMMAND DAYS replaces the certificate."""
import json
import subprocess
import sys
import urllib.request
from pathlib import Path

from prometheus import Prometheus, wait_for

project, work, described = Path(sys.argv[1]), Path(sys.argv[2]), json.loads(sys.argv[3])
# A datanode is named by its host and port.
NAMES = [*(each["id"] for each in described["namenodes"]), ":"]
ALERTS = 'ALERTS{alertname="RfsCertificateExpiring"}'


def issue(days):
    subprocess.run([*sys.argv[4:], str(days)], check=True, capture_output=True)


def message():
    with urllib.request.urlopen(f"{described['webhdfs']}/api/v1/overview", timeout=10) as answer:
        return "".join(each["text"] for each in json.load(answer)["state"]["sentences"] if each["kind"] == "certificate-expiring")


prometheus = Prometheus(project, work, described)
try:
    wait_for("each daemon has the metric", lambda: len(prometheus.query("rfs_certificate_expiry_timestamp_seconds")) == 4)
    issue(29)
    wait_for("the alert fires for each daemon", lambda: len(prometheus.query(ALERTS)) == 4)
    wait_for("the console names the members and the datanode", lambda: all(name in message() for name in NAMES))
    issue(31)
    wait_for("both end after a renewal", lambda: not prometheus.query(ALERTS) and not message())
finally:
    prometheus.stop()
