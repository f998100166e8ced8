# The cluster of compose.yaml with its namespace in PostgreSQL (docs/operate/stores.md):
#   POSTGRES_PASSWORD=... docker compose -f docker/compose.yaml -f docker/compose.postgres.yaml up -d --build
x-namenode: &namenode
  environment:
    RFS_STORE: postgres://rfs@postgres/rfs
    PGPASSWORD: ${POSTGRES_PASSWORD:?choose a password for PostgreSQL}
  depends_on: [postgres]

services:
  namenode1: *namenode
  namenode2: *namenode
  namenode3: *namenode
  postgres:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: rfs
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["postgres:/var/lib/postgresql/data"]

volumes:
  postgres:
