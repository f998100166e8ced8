"""python hive_trino_statements.py Hive|Trino PORT KILLED < SQL: runs statements of one line each as the user ann. A SELECT must
return exactly the rows in the comments that follow it. No statement may fail. All are repeated until the leader has been killed
twice, which the file KILLED records, so a fast machine does not escape the failover."""
import re
import sys
from pathlib import Path

import impala.dbapi
import trino.dbapi

MAX_ROUNDS = 100

engine, port, killed = sys.argv[1:]
statements = re.findall(r"^(.+?);?\n((?:-- .*\n)*)", sys.stdin.read(), re.MULTILINE)


def kills():
    return len(Path(killed).read_text().splitlines())


if engine == "Hive":
    cursor = impala.dbapi.connect("127.0.0.1", int(port), user="ann", password="unused", auth_mechanism="PLAIN").cursor()
else:
    cursor = trino.dbapi.connect("127.0.0.1", int(port), user="ann").cursor()

kills_before = kills()
rounds = 0
while kills() < kills_before + 2:
    if rounds == MAX_ROUNDS:
        sys.exit(f"WRONG {engine}: the leader was not killed twice in {rounds} rounds; see killer.log")
    for statement, comments in statements:
        cursor.execute(statement)
        rows = cursor.fetchall() if cursor.description else []
        if statement.startswith("SELECT") and [f"-- {', '.join(map(str, row))}" for row in rows] != comments.splitlines():
            sys.exit(f"WRONG {engine}: {statement}: got {rows}, wanted\n{comments}")
        if rounds == 0:
            print(f"ok {engine}: {statement}", flush=True)
    rounds += 1
print(f"ok {engine}: exact results through {kills() - kills_before} kills of the leader (rounds: {rounds})")
