"""Runs the pods of a Helm chart with podman, and updates them one after another under load: chart.py WORK (see chart.sh)."""
import base64
import http.server
import json
import subprocess
import sys
import threading
import time
from pathlib import Path

import yaml

work = Path(sys.argv[1])
NETWORK, NAMESPACE = "chart", "data"
manifests = [each for each in yaml.safe_load_all((work / "manifests.yaml").read_text()) if each]
SECONDS = 120


def fail(text):
    print("WRONG", text, file=sys.stderr)
    sys.exit(1)


def podman(*words, check=True):
    done = subprocess.run(["podman", *words], capture_output=True, text=True)
    if check and done.returncode != 0:
        fail(f"podman {' '.join(words)}: {done.stderr}")
    return done.stdout.strip()


def address(name):
    """Empty while the container is being replaced."""
    return podman("container", "inspect", name, "--format", "{{.NetworkSettings.Networks.%s.IPAddress}}" % NETWORK, check=False)


def write_files():
    """The files of ConfigMaps and Secrets."""
    for each in manifests:
        if each["kind"] not in ("ConfigMap", "Secret"):
            continue
        directory = work / each["kind"] / each["metadata"]["name"]
        directory.mkdir(parents=True)
        for name, text in each["data"].items():
            (directory / name).write_bytes(base64.b64decode(text) if each["kind"] == "Secret" else text.encode())
            (directory / name).chmod(0o555)


class Kubernetes(http.server.BaseHTTPRequestHandler):
    """The two questions that racks.mjs asks. Each datanode is on a node of its own, and each node in a rack of its own."""

    def do_GET(self):
        if "/pods" in self.path:
            names = [name for name in pods if "-datanode-" in name]
            answer = {"items": [{"status": {"podIPs": [{"ip": address(name)}]}, "spec": {"nodeName": name[-1]}} for name in names]}
        else:
            answer = {"metadata": {"labels": {"topology.kubernetes.io/zone": f"zone-{self.path[-1]}"}}}
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def start(role, number):
    """Starts a pod of a StatefulSet as the kubelet does: a new container with the old volume."""
    meta, spec = role["metadata"], role["spec"]
    pod = spec["template"]["spec"]
    container = pod["containers"][0]
    name = f"{meta['name']}-{number}"
    fields = {"metadata.name": name, "metadata.namespace": NAMESPACE, "status.hostIP": gateway}
    env = {"API": f"http://{gateway}:{api.server_port}", "TOKEN_FILE": "/secret/cluster-secret"}

    def expanded(text):
        for key, value in env.items():
            text = text.replace(f"$({key})", value)
        return text

    for each in container["env"]:
        env[each["name"]] = expanded(each["value"]) if "value" in each else fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
    env.pop("NODE_EXTRA_CA_CERTS", None)
    volumes = {"data": ["-v", f"{name}:%s:U"], "backups": ["-v", f"{name}-backups:%s:U"]}
    for each in pod["volumes"]:
        if "configMap" in each:
            volumes[each["name"]] = ["-v", f"{work}/ConfigMap/{each['configMap']['name']}:%s:ro"]
        elif "secret" in each:
            volumes[each["name"]] = ["-v", f"{work}/Secret/{each['secret']['secretName']}:%s:ro"]
        else:
            volumes[each["name"]] = ["--tmpfs", "%s:mode=1777"]
    words = ["run", "-d", "--replace", "--name", name, "--hostname", name, "--network", NETWORK, "--read-only",
             "--network-alias", f"{name}.{spec['serviceName']}.{NAMESPACE}.svc", "--cap-drop", "all",
             "--security-opt", "no-new-privileges", "--user", "1000:1000"]
    for key, value in env.items():
        words += ["-e", f"{key}={value}"]
    for each in container["volumeMounts"]:
        option, value = volumes[each["name"]]
        words += [option, value % each["mountPath"]]
    if "command" in container:
        words += ["--entrypoint", json.dumps(container["command"])]
    podman(*words, "localhost/rfs", *[expanded(each) for each in container.get("args", [])])


def ready(role, number):
    """Waits for the readiness probe."""
    name = f"{role['metadata']['name']}-{number}"
    container = role["spec"]["template"]["spec"]["containers"][0]
    probe = container["readinessProbe"]

    def passes():
        port = next(each["containerPort"] for each in container["ports"] if each["name"] == probe["httpGet"]["port"])
        url = f"{probe['httpGet']['scheme'].lower()}://{address(name)}:{port}{probe['httpGet']['path']}"
        return subprocess.run(["curl", "-ksf", "-m", "5", "-o", "/dev/null", url]).returncode == 0

    end = time.monotonic() + SECONDS
    while not passes():
        if time.monotonic() > end:
            fail(f"{name} is not ready: " + podman("logs", "--tail", "20", name))
        time.sleep(0.5)


def client(*words, **options):
    command = ["podman", "run", "--rm", "-i", "--network", NETWORK, "-v", f"{work}/ConfigMap/test-daemons:/conf:ro",
               "-e", "HADOOP_CONF_DIR=/conf", "localhost/rfs", *words]
    return subprocess.run(command, capture_output=True, **options)


def slow_writer():
    """Writes files that stay open for ten seconds, so that one datanode is replaced meanwhile."""
    while not done.is_set():
        name = f"/slow-{len(slow)}"
        command = ["podman", "run", "--rm", "-i", "--network", NETWORK, "-v", f"{work}/ConfigMap/test-daemons:/conf:ro",
                   "-e", "HADOOP_CONF_DIR=/conf", "localhost/rfs", "fs", "-put", "-", name]
        with open(work / "slow", "w") as complaint:
            writer = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=complaint)
        try:
            for _ in range(50):
                writer.stdin.write(b"s" * 100_000)
                writer.stdin.flush()
                time.sleep(0.2)
            writer.stdin.close()
        except BrokenPipeError:
            pass
        length = client("fs", "-stat", "%b", name, text=True).stdout.strip() if writer.wait() == 0 else ""
        if length != "5000000":
            errors.append(f"{name} has {length} bytes: {(work / 'slow').read_text()}")
        slow.append(name)


def other_clients():
    """Small files are written and read again."""
    while not done.is_set():
        name, data = f"/small/{len(files)}", f"content {len(files)}".encode() * 1000
        for words, given, wanted in ((("-put", "-", name), data, b""), (("-cat", name), b"", data)):
            answer = client("fs", *words, input=given)
            if answer.returncode != 0 or answer.stdout != wanted:
                errors.append(f"{words}: {answer.stderr.decode()}")
        files.append(name)


write_files()
podman("network", "create", NETWORK)
gateway = json.loads(podman("network", "inspect", NETWORK))[0]["subnets"][0]["gateway"]
api = http.server.ThreadingHTTPServer(("0.0.0.0", 0), Kubernetes)
threading.Thread(target=api.serve_forever, daemon=True).start()
roles = [each for each in manifests if each["kind"] == "StatefulSet"]
pods = [f"{role['metadata']['name']}-{number}" for role in roles for number in range(role["spec"]["replicas"])]
each_pod = [(role, number) for role in roles for number in reversed(range(role["spec"]["replicas"]))]
for role, number in reversed(each_pod):
    start(role, number)
for role, number in each_pod:
    ready(role, number)
print("ok all pods are ready, without root and with a read-only root directory")

topology = client("dfsadmin", "-printTopology", text=True).stdout
if any(f"Rack: /zone-{number}" not in topology for number in range(3)):
    fail(f"the racks are not those of the nodes: {topology}")
print("ok the racks come from the labels of the nodes")

done, errors, slow, files = threading.Event(), [], [], []
client("fs", "-mkdir", "/small")
threads = [threading.Thread(target=each) for each in (slow_writer, other_clients)]
for thread in threads:
    thread.start()
for role, number in each_pod:
    name, kind = f"{role['metadata']['name']}-{number}", role["metadata"]["labels"]["app.kubernetes.io/component"]
    client("ok-to-stop", "--wait", f"--{kind}", f"{name}.{role['spec']['serviceName']}.{NAMESPACE}.svc", check=True, timeout=SECONDS)
    podman("stop", "-t", "30", name)
    start(role, number)
    ready(role, number)
done.set()
for thread in threads:
    thread.join()
if errors:
    fail(f"{len(errors)} errors of clients: {errors[:3]}")
print(f"ok all pods were replaced one after another; {len(files)} small files and {len(slow)} slow ones had no error")
