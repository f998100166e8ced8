#!/usr/bin/env bash
# Runs docker/compose.yaml with podman. Grafana is left out, because Debian does not have it.
source "$(dirname "${BASH_SOURCE[0]}")/images.sh"

# Makes the image of Prometheus from Debian's program, on the image $1.
prometheus_image() {
  mkdir "$work/prometheus"
  cp "$(command -v prometheus)" "$work/prometheus/"
  cat > "$work/prometheus/Dockerfile" << END
FROM $1
COPY prometheus /bin/prometheus
RUN mkdir /prometheus && chown 65534 /prometheus
USER 65534
ENTRYPOINT ["/bin/prometheus"]
CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
END
  podman build -q -t "docker.io/$2" "$work/prometheus"
}

prometheus=$(sed -n 's/^ *image: \(prom.*\)/\1/p' "$project/docker/compose.yaml")
podman image exists "$prometheus" || prometheus_image "$base" "$prometheus" > /dev/null
compose=(podman-compose -p "rfs$$" -f "$project/docker/compose.yaml")
services=(namenode1 namenode2 namenode3 datanode1 datanode2 datanode3 prometheus)

"${compose[@]}" up -d --no-build "${services[@]}" > "$work/compose.log" 2>&1 || { cat "$work/compose.log" >&2; wrong "compose up"; }
client() { podman run --rm -i --net "rfs$$_default" -v "$project/docker/conf:/conf:ro" -e HADOOP_CONF_DIR=/conf rfs "$@"; }
container() { echo "rfs$$_$1_1"; }
all_vote() { [ "$(client haadmin -status --json | grep -o '"votes": *true' | wc -l)" = 3 ]; }
wait_for all_vote || wrong "the namenodes have not formed a group"
three_live() { client dfsadmin -report | grep 'Live datanodes (3)' > /dev/null; }
wait_for three_live || wrong "datanodes are missing"
for each in "${services[@]:0:6}"; do
  wait_for podman healthcheck run "$(container "$each")" > /dev/null || wrong "$each is not healthy"
done
same "$(podman exec "$(container namenode1)" id -u)" 1000 "the daemons do not run as root"
ok "compose starts three namenodes and three datanodes, and all are healthy"

random_bytes 5 > "$work/data"
client fs -put - /data < "$work/data"
podman kill "$(container namenode1)" > /dev/null
same "$(client fs -cat /data | digest)" "$(digest < "$work/data")" "a file can be read after a namenode was killed"
client fs -mkdir /later
podman start "$(container namenode1)" > /dev/null
wait_for all_vote || wrong "the killed namenode did not come back"

up() { curl -s http://127.0.0.1:9090/api/v1/targets | grep -o '"health":"up"' | wc -l; }
all_up() { [ "$(up)" = 6 ]; }
wait_for all_up || wrong "Prometheus reaches only $(up) daemons"
ok "Prometheus reaches all daemons"
open=$(podman ps --format '{{.Ports}}' | tr ',' '\n' | grep -- '->' | grep -v '127\.0\.0\.1:' || true)
same "$open" "" "ports are open to this machine only"
