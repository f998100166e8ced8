#!/bin/bash
# postgres.sh up DIR     starts a PostgreSQL on loopback, with the data and the port that it had before, and prints its URL
# postgres.sh pool DIR   starts a PgBouncer in session mode before it, and prints its URL
# postgres.sh kill DIR   kills all its processes with SIGKILL
# postgres.sh down DIR   stops it and removes DIR
# DIR comes from `mktemp -d`. PostgreSQL refuses to run as root, so root gives it to the user nobody.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd); directory=$2
PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin 2> /dev/null | tail -n 1 || true)
command -v initdb > /dev/null || { echo "PostgreSQL is not installed" >&2; exit 1; }
owner=()
[ "$(id -u)" != 0 ] || { chown nobody "$directory"; owner=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups); }
cd "$directory"

case $1 in
  up)
    if [ ! -d data ]; then
      echo open-sesame > password
      "${owner[@]}" initdb --no-sync --username=rfs --pwfile=password --auth=scram-sha-256 --locale=C data > /dev/null
      "$here/free-port.sh" > port
    fi
    "${owner[@]}" pg_ctl start --silent --pgdata=data --log=log -o "-h 127.0.0.1 -p $(< port) -k ''" > /dev/null < /dev/null ||
      { tail log >&2; exit 1; }
    echo "postgres://rfs:$(< password)@127.0.0.1:$(< port)/postgres"
    ;;
  pool)
    port=$("$here/free-port.sh")
    echo "\"rfs\" \"$(< password)\"" > users
    printf '%s\n' '[databases]' "postgres = host=127.0.0.1 port=$(< port)" '[pgbouncer]' listen_addr=127.0.0.1 "listen_port=$port" \
      unix_socket_dir= pool_mode=session auth_type=scram-sha-256 auth_file=users pidfile=pooler.pid logfile=pooler.log > pooler.ini
    "${owner[@]}" env PATH="$PATH:/usr/sbin" pgbouncer --daemon --quiet pooler.ini > /dev/null < /dev/null
    for _ in $(seq 300); do [ -s pooler.pid ] || sleep 0.1; done
    echo "postgres://rfs:$(< password)@127.0.0.1:$port/postgres"
    ;;
  kill)
    pid=$(head -n 1 data/postmaster.pid)
    kill -STOP "$pid"
    # A process may have ended meanwhile.
    kill -KILL $(pgrep -P "$pid") "$pid" 2> /dev/null || true
    rm data/postmaster.pid
    ;;
  down)
    [ ! -s pooler.pid ] || kill -KILL "$(< pooler.pid)"
    [ ! -e data/postmaster.pid ] || "${owner[@]}" pg_ctl stop --silent --pgdata=data --mode=immediate
    rm -rf "$directory"
    ;;
  *) echo "$1 is not up, pool, kill or down" >&2; exit 2 ;;
esac
