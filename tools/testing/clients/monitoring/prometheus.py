"""A Prometheus that scrapes a cluster each second and has the project's alerts."""
import http.client
import json
import re
import subprocess
import sys
import time
import urllib.error
import urllib.parse
import urllib.request


def fail(text):
    print("WRONG", text, file=sys.stderr)
    sys.exit(1)


class Prometheus:
    """The alerts do not wait before they fire. A namenode counts as behind after 100 changes, not after 100,000."""

    def __init__(self, project, work, cluster):
        self.address = f"127.0.0.1:{int(subprocess.check_output(project / 'tools/testing/compat/free-port.sh'))}"
        alerts = (project / "docker/prometheus/alerts.yml").read_text()
        alerts = re.sub(r"^ +for: .*\n", "", alerts, flags=re.M).replace("> 100000\n", "> 100\n")
        (work / "alerts.yml").write_text(re.sub(r"\[\d+[mh]\]", "[5s]", alerts))
        jobs = [{"job_name": f"rfs-{kind}", "static_configs": [{"targets": [each["http"] for each in cluster[f"{kind}s"]]}]}
                for kind in ("namenode", "datanode")]
        every = {"scrape_interval": "1s", "evaluation_interval": "1s", "scrape_timeout": "1s"}
        settings = {"global": every, "rule_files": ["alerts.yml"], "scrape_configs": jobs}
        (work / "prometheus.yml").write_text(json.dumps(settings))
        with open(work / "prometheus.log", "w") as log:
            self.process = subprocess.Popen(["prometheus", f"--config.file={work}/prometheus.yml",
                                             f"--storage.tsdb.path={work}/tsdb", f"--web.listen-address={self.address}"],
                                            stdout=log, stderr=log)

    def query(self, text):
        """The values of an expression. Empty while Prometheus does not answer yet."""
        url = f"http://{self.address}/api/v1/query?" + urllib.parse.urlencode({"query": text})
        try:
            with urllib.request.urlopen(url, timeout=10) as answer:
                return [float(each["value"][1]) for each in json.load(answer)["data"]["result"]]
        except urllib.error.HTTPError as error:
            if error.code != http.client.SERVICE_UNAVAILABLE:
                fail(f"{text}: {error.read().decode()}")
            return []
        except OSError:
            return []

    def firing(self):
        """The names of the alerts that fire now."""
        with urllib.request.urlopen(f"http://{self.address}/api/v1/alerts", timeout=10) as answer:
            return {each["labels"]["alertname"] for each in json.load(answer)["data"]["alerts"]}

    def stop(self):
        self.process.terminate()
        self.process.wait()


def wait_for(what, condition):
    deadline = time.monotonic() + 90
    while not condition():
        if time.monotonic() > deadline:
            fail(what)
        time.sleep(0.2)
    print("ok", what)
