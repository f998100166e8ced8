"""python boto.py RFS AUDIT_LOG PROOF: what users of boto3 do, and who may do it."""
import hashlib
import io
import json
import os
import random
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

program, audit_log, proof = sys.argv[1:]
MB = 1 << 20


def same(what, got, want):
    if got != want:
        sys.exit(f"WRONG {what}: got {str(got)[:500]}, wanted {str(want)[:500]}")
    print(f"ok boto3: {what}", flush=True)


def until(what, condition):
    deadline = time.time() + 120
    while not condition():
        if time.time() > deadline:
            sys.exit(f"WRONG {what}")
        time.sleep(0.1)
    print(f"ok boto3: {what}", flush=True)


def rfs(*words, data=None):
    return subprocess.run([program, *words], input=data, stdout=subprocess.PIPE, check=True).stdout


def client(key, **config):
    return boto3.client("s3", aws_access_key_id=key["accessKey"], aws_secret_access_key=key["secretKey"],
                        config=Config(read_timeout=120, retries={"total_max_attempts": 1}, **config))


def refusal(call, **arguments):
    try:
        call(**{"Bucket": "sales", **arguments})
    except ClientError as error:
        return error.response["Error"]["Code"]


def read(key, bucket="sales", **more):
    return alice.get_object(Bucket=bucket, Key=key, **more)["Body"].read()


def keys(**more):
    pages = alice.get_paginator("list_objects_v2").paginate(Bucket="sales", PaginationConfig={"PageSize": 2}, **more)
    return sorted(each.get("Key") or each["Prefix"] for page in pages
                  for each in page.get("Contents", []) + page.get("CommonPrefixes", []))


tenant = json.loads(rfs("s3", "tenant", "sales", "--user", "alice", "--space-quota", "200m", "--json"))
bobs, eves = (json.loads(rfs("s3", "key", "create", user, "--json")) for user in ("bob", "eve"))
alice, bob, eve = client(tenant), client(bobs), client(eves)

name = "in/a b+c%é=1.txt"
etag = alice.put_object(Bucket="sales", Key=name, Body=b"hello", ContentType="text/plain", Metadata={"a": "b"},
                        Tagging="kind=test")["ETag"]
head = alice.head_object(Bucket="sales", Key=name)
same("an object with its ETag, type and metadata", (etag, head["ETag"], head["ContentType"], head["Metadata"]),
     (f'"{hashlib.md5(b"hello").hexdigest()}"', etag, "text/plain", {"a": "b"}))
same("its tags", alice.get_object_tagging(Bucket="sales", Key=name)["TagSet"], [{"Key": "kind", "Value": "test"}])
same("it is a file of the key's user", rfs("fs", "-stat", "%u %g %b", "/sales/in/*"), b"alice sales 5\n")
rfs("fs", "-appendToFile", "-", f"/sales/{name}", data=b" world")
same("an append over hdfs:// is seen, and changes the ETag",
     (read(name), refusal(alice.put_object, Key=name, Body=b"x", IfMatch=etag)), (b"hello world", "PreconditionFailed"))
same("If-None-Match", refusal(alice.put_object, Key=name, Body=b"x", IfNoneMatch="*"), "PreconditionFailed")

big = random.Random(1).randbytes(20 * MB + 17)
alice.upload_fileobj(io.BytesIO(big), "sales", "big")
alice.copy({"Bucket": "sales", "Key": "big"}, "sales", "in/copy")
back = io.BytesIO()
alice.download_fileobj("sales", "in/copy", back)
same("an upload, a copy and a download in parts", back.getvalue() == big, True)
same("a range across parts", read("big", Range=f"bytes={8 * MB - 5}-{8 * MB + 4}"), big[8 * MB - 5:8 * MB + 5])
same("the same bytes over hdfs://", rfs("fs", "-cat", "/sales/big") == big, True)

alice.put_object(Bucket="sales", Key="deep/down/x", Body=b"mapped")
same("a bucket by a mapping", read("x", "mapped"), b"mapped")
same("listings in pages", (keys(), keys(Delimiter="/")), (["big", "deep/down/x", name, "in/copy"], ["big", "deep/", "in/"]))
trust = ssl.create_default_context(cafile=os.environ.get("AWS_CA_BUNDLE"))


def fetch(url, **request):
    try:
        return urllib.request.urlopen(urllib.request.Request(url, **request), context=trust).read()
    except urllib.error.HTTPError as error:
        return error.code


for version, signer in ("2, the default", alice), ("4", client(tenant, signature_version="s3v4")):
    def presigned(operation, **arguments):
        return signer.generate_presigned_url(operation, {"Bucket": "sales", **arguments})

    put = presigned("put_object", Key="é b", ContentType="text/csv", Metadata={"a": "b c"}) if signer is alice else \
        presigned("put_object", Key="é b")
    upload = {"Key": "parts", "UploadId": alice.create_multipart_upload(Bucket="sales", Key="parts")["UploadId"]}
    same(f"presigned URLs of Version {version}", [
        "AWSAccessKeyId" in put,
        fetch(put, method="PUT", data=b"rows", headers={"Content-Type": "text/csv"}),
        fetch(presigned("get_object", Key="é b", ResponseContentDisposition='attachment; filename="é"')),
        fetch(presigned("upload_part", PartNumber=1, **upload), method="PUT", data=b"part", headers={"Content-Type": ""}),
        [b"<Key>big<" in fetch(presigned(listing, Prefix="b")) for listing in ("list_objects", "list_objects_v2")],
        fetch(presigned("delete_object", Key="é b"), method="DELETE"),
        fetch(presigned("get_object", Key="big").replace("/big?", "/in/copy?")),
    ], [signer is alice, b"", b"rows", b"", [True, True], b"", 403])
    alice.abort_multipart_upload(Bucket="sales", **upload)

last = alice.get_object(Bucket="sales", Key="big", PartNumber=3, ChecksumMode="ENABLED")
parts = alice.get_object_attributes(Bucket="sales", Key="big", ObjectAttributes=["ObjectParts"])["ObjectParts"]
same("the parts of a finished object", (last["PartsCount"], last["Body"].read() == big[16 * MB:], "ChecksumCRC32" in last,
                                        parts["TotalPartsCount"], [part["Size"] for part in parts["Parts"]]),
     (3, True, True, 3, [8 * MB, 8 * MB, 4 * MB + 17]))

rfs("fs", "-setfacl", "-m", "user:s3-anonymous:--x", "/sales")
for acl, wanted in ("private", ("AccessDenied", 403, [])), ("public-read", (None, b"acl", ["AllUsers"])):
    alice.upload_fileobj(io.BytesIO(b"acl"), "sales", "acl", ExtraArgs={"ACL": acl})
    grantees = [grant["Grantee"] for grant in alice.get_object_acl(Bucket="sales", Key="acl")["Grants"]]
    same(f"the ACL {acl}, for a member of the group and without a key",
         (refusal(bob.get_object, Key="acl"), fetch(f"{alice.meta.endpoint_url}/sales/acl"),
          [each["URI"].split("/")[-1] for each in grantees if each["Type"] == "Group"]), wanted)
same("a field is refused, and a name that cannot exist is not found",
     (refusal(alice.put_object, Key="cold", StorageClass="GLACIER"), refusal(alice.head_object, Key="a:b")),
     ("NotImplemented", "404"))

same("a member of the group replaces an object", refusal(bob.put_object, Key="in/copy", Body=b"of bob"), None)
same("a stranger is refused", [refusal(eve.get_object, Key="big"), refusal(eve.put_object, Key="e", Body=b""),
                               refusal(eve.list_objects_v2), refusal(eve.delete_object, Key="big")], ["AccessDenied"] * 4)
same("a wrong secret is refused", refusal(client({**eves, "accessKey": tenant["accessKey"]}).list_objects_v2),
     "SignatureDoesNotMatch")
rfs("dfsadmin", "-setSpaceQuota", "21m", "/sales")
same("the quota holds, and the object stays", (refusal(alice.put_object, Key="in/copy", Body=big[:MB]), read("in/copy")),
     ("QuotaExceeded", b"of bob"))
who = "ugi=eve (auth:SIMPLE)" if proof == "SIMPLE" else f"ugi=eve (auth:PROXY) via {eves['accessKey']} (auth:TOKEN)"
until(f"the audit log has {who}", lambda: f"allowed=false\t{who}" in open(audit_log).read())

rfs("s3", "key", "revoke", bobs["accessKey"])
until("a revoked key is refused", lambda: refusal(bob.list_objects_v2) == "InvalidAccessKeyId")
same("it is no longer listed", json.loads(rfs("s3", "key", "list", "bob", "--json")), [])
alice.delete_objects(Bucket="sales", Delete={"Objects": [{"Key": key} for key in keys()]})
same("DeleteObjects leaves the directory of the mapped bucket, which makes no prefix",
     (keys(), keys(Delimiter="/"), refusal(alice.head_bucket, Bucket="mapped")), ([], [], None))
