"""ranger_spark.py WEB TABLE...: reads each table, makes next.json the policies, and reads again."""
import json
import os
import sys
import time
from urllib.request import urlopen

from pyspark.sql import SparkSession

web, *tables = sys.argv[1:]
spark = SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false").getOrCreate()


def total(table):
    return spark.read.schema("n int").csv(table).groupBy().sum().first()[0]


def may_list():
    actions = json.load(urlopen(f"{web}/api/v1/access?user.name=alice&user=alice&path=/lake/sales"))["actions"]
    return any(each["action"] == "list" and each["allowed"] for each in actions)


for table in tables:
    assert total(table) == 5050
    print(f"ok Spark reads {table}, which only a policy opens to it", flush=True)

os.replace("next.json", "policies.json")
deadline = time.time() + 120
while may_list():
    assert time.time() < deadline, "the new policy has no effect"
    time.sleep(0.1)

for table in tables:
    try:
        total(table)
    except Exception as error:
        assert "Permission denied" in str(error) or "AccessDenied" in str(error), error
        print(f"ok Spark is refused at {table} after the policy has changed", flush=True)
    else:
        raise AssertionError(f"{table} is still readable")
