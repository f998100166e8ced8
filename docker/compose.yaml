# docker compose -f docker/compose.yaml up -d --build: three namenodes, any of which may be lost, three datanodes, Prometheus
# with the project's alerts (port 9090), and Grafana with its dashboards (port 3000). The console is on port 9870.
#
# Anybody who reaches the ports may use the file system, so they are open to this machine only. RFS_LISTEN=0.0.0.0 opens
# them to others. Clients run in the same network, where the datanodes' names mean something:
#   docker compose -f docker/compose.yaml run --rm client fs -ls /
# S3 is on port 9878. Its clients get a key with: run --rm client s3 key create
x-daemon: &daemon
  build: { context: .., dockerfile: docker/Dockerfile }
  image: rfs
  environment: { HADOOP_CONF_DIR: /conf }
  restart: unless-stopped
  # A daemon hands over its work before it ends.
  stop_grace_period: 15s
x-namenode: &namenode
  <<: *daemon
  # Saving a large block map takes minutes. A namenode that makes no progress exits by itself.
  stop_grace_period: 15m
  healthcheck:
    test: >-
      node -e "fetch('http://127.0.0.1:9870/health').then((r) => process.exit(r.ok ? 0 : 1), () => process.exit(1))"
    interval: 10s
x-datanode: &datanode
  <<: *daemon
  command: [datanode]
  healthcheck:
    test: >-
      node -e "fetch('http://127.0.0.1:9864/metrics').then((r) => process.exit(r.ok ? 0 : 1), () => process.exit(1))"
    interval: 10s

services:
  namenode1:
    <<: *namenode
    hostname: namenode1
    # It makes the file system in an empty directory, unless the others know of one: then it joins them. It makes the secret
    # of the namenodes too; without it the others refuse to start, and are started again.
    command: [namenode, --id, nn1, --bootstrap, -D, rfs.namenode.format.needs-all-members=true]
    volumes: ["./conf:/conf:ro", "secret:/secret", "namenode1:/data"]
    ports: ["${RFS_LISTEN:-127.0.0.1}:8020:8020", "${RFS_LISTEN:-127.0.0.1}:9870:9870"]
  namenode2:
    <<: *namenode
    hostname: namenode2
    command: [namenode, --id, nn2]
    volumes: ["./conf:/conf:ro", "secret:/secret", "namenode2:/data"]
  namenode3:
    <<: *namenode
    hostname: namenode3
    command: [namenode, --id, nn3]
    volumes: ["./conf:/conf:ro", "secret:/secret", "namenode3:/data"]
  datanode1:
    <<: *datanode
    hostname: datanode1
    volumes: ["./conf:/conf:ro", "datanode1:/data"]
  datanode2:
    <<: *datanode
    hostname: datanode2
    volumes: ["./conf:/conf:ro", "datanode2:/data"]
  datanode3:
    <<: *datanode
    hostname: datanode3
    volumes: ["./conf:/conf:ro", "datanode3:/data"]
  s3:
    <<: *daemon
    command: [s3]
    volumes: ["./conf:/conf:ro"]
    ports: ["${RFS_LISTEN:-127.0.0.1}:9878:9878"]
    healthcheck:
      test: >-
        node -e "fetch('http://127.0.0.1:19878/health').then((r) => process.exit(r.ok ? 0 : 1), () => process.exit(1))"
      interval: 10s
  client:
    <<: *daemon
    restart: "no"
    profiles: [client]
    volumes: ["./conf:/conf:ro"]
  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    volumes: ["./prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]
    ports: ["${RFS_LISTEN:-127.0.0.1}:9090:9090"]
  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    # Everybody may look, and nobody can log in with the password that each new Grafana has.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
    volumes: ["./grafana/provisioning:/etc/grafana/provisioning:ro", "./grafana/dashboards:/dashboards:ro"]
    ports: ["${RFS_LISTEN:-127.0.0.1}:3000:3000"]

volumes:
  secret:
  namenode1:
  namenode2:
  namenode3:
  datanode1:
  datanode2:
  datanode3:
  prometheus:
