"""python staging.py RFS PORT PID: see staging.sh. The gateway with this port and process id is killed."""
import http.client
import io
import os
import random
import signal
import subprocess
import sys
import time
from urllib.parse import urlsplit

import boto3
from boto3.s3.transfer import TransferConfig
from botocore.config import Config
from botocore.exceptions import ClientError

program, port, pid = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
MB = 1 << 20
config = Config(signature_version="s3v4", read_timeout=120, retries={"total_max_attempts": 1})
s3 = boto3.client("s3", config=config)
doomed = boto3.client("s3", config=config, endpoint_url=f"http://127.0.0.1:{port}")
data = random.Random(1).randbytes(12 * MB)


def same(what, got, want):
    if got != want:
        sys.exit(f"WRONG {what}: got {str(got)[:300]}, wanted {str(want)[:300]}")
    print(f"ok {what}", flush=True)


def fs(*words):
    return subprocess.run([program, "fs", *words], stdout=subprocess.PIPE, check=True).stdout


def read(key, **more):
    return s3.get_object(Bucket="data", Key=key, **more)["Body"].read()


def begin(operation, length, **params):
    """Sends the head of an upload to the gateway that will be killed."""
    url = urlsplit(doomed.generate_presigned_url(operation, {"Bucket": "data", **params}))
    connection = http.client.HTTPConnection(url.netloc)
    connection.request("PUT", f"{url.path}?{url.query}", headers={"Content-Length": str(length)})
    return connection


def peak_mb():
    with open(f"/proc/{pid}/status") as status:
        return next(int(line.split()[1]) for line in status if line.startswith("VmHWM")) >> 10


# The parts end in the middle of a cell and of a cipher block.
in_parts = TransferConfig(multipart_threshold=MB, multipart_chunksize=5 * MB + 12345)
for directory in "zone", "coded":
    s3.put_object(Bucket="data", Key=f"{directory}/new/whole", Body=data)
    s3.upload_fileobj(io.BytesIO(data), "data", f"{directory}/new/parts", Config=in_parts)
    for key in f"{directory}/new/whole", f"{directory}/new/parts":
        got = read(key), fs("-cat", f"/data/{key}"), read(key, Range=f"bytes={5 * MB}-{6 * MB - 1}")
        same(f"{key} has its bytes over S3 and HDFS", got, (data, data, data[5 * MB:6 * MB]))
same("the zone has them encrypted", data[:64] in fs("-cat", "/.reserved/raw/data/zone/new/parts"), False)
same("the coded directory has them striped", fs("-ls", "-e", "/data/coded/new").count(b"XOR-2-1-1024k"), 2)

try:
    s3.put_object(Bucket="data", Key="quota/new/big", Body=data)
    sys.exit("WRONG an upload has passed the quota")
except ClientError as error:
    same("an upload over the quota leaves nothing", (error.response["Error"]["Code"], fs("-ls", "/data/quota")), ("QuotaExceeded", b""))

peaks = []
for count in 20, 100:
    connection = begin("put_object", count * len(data), Key="large")
    for _ in range(count):
        connection.send(data)
    status = connection.getresponse().status
    length = sum(map(len, doomed.get_object(Bucket="data", Key="large")["Body"].iter_chunks(MB)))
    same(f"{count * 12} MiB are put and read", (status, length), (200, count * len(data)))
    peaks.append(peak_mb())
same(f"the gateway's memory does not grow with the object: {peaks} MiB", peaks[1] - peaks[0] < 100, True)

s3.put_object(Bucket="data", Key="killed/old", Body=b"old")
upload = {"Key": "killed/parts", "UploadId": doomed.create_multipart_upload(Bucket="data", Key="killed/parts")["UploadId"]}
first = doomed.upload_part(Bucket="data", PartNumber=1, Body=data, **upload)["ETag"]
connections = [begin("put_object", len(data), Key=key) for key in ("killed/old", "killed/new/file")]
connections.append(begin("upload_part", len(data), PartNumber=2, **upload))
for connection in connections:
    connection.send(data[:-1])
deadline = time.time() + 120
while fs("-ls", "-R", "-C", "/data/killed").count(b"\n") < 7:
    if time.time() > deadline:
        sys.exit("WRONG the uploads have not begun")
os.kill(pid, signal.SIGKILL)
listing = s3.list_objects_v2(Bucket="data", Prefix="killed/", Delimiter="/")
same("after a kill, no partial object is visible", (listing["KeyCount"], read("killed/old")), (1, b"old"))
same("nor a partial part", [part["ETag"] for part in s3.list_parts(Bucket="data", **upload)["Parts"]], [first])
second = s3.upload_part(Bucket="data", PartNumber=2, Body=b"end", **upload)["ETag"]
parts = [{"PartNumber": 1, "ETag": first}, {"PartNumber": 2, "ETag": second}]
s3.complete_multipart_upload(Bucket="data", MultipartUpload={"Parts": parts}, **upload)
same("another gateway completes the upload", read("killed/parts"), data + b"end")
