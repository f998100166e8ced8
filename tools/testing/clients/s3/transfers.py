"""python transfers.py CASES CONTENT: boto3's transfer manager and presigner, AWS's CRT client, and Rust's object_store."""
import io
import json
import os
import ssl
import sys
import traceback
import urllib.parse
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import awscrt.auth
import awscrt.http
import awscrt.s3
import boto3
import botocore.session
import obstore
import s3transfer.crt
from boto3.s3.transfer import TransferConfig
from obstore.store import S3Store

CASES = json.loads(Path(sys.argv[1]).read_text())
CONTENT = Path(sys.argv[2]).read_bytes()
ENDPOINT, REGION, ACCESS_KEY, SECRET_KEY = (
    os.environ[f"AWS_{name}"] for name in ("ENDPOINT_URL", "REGION", "ACCESS_KEY_ID", "SECRET_ACCESS_KEY"))
CA = os.environ.get("AWS_CA_BUNDLE")
CONNECTION = {"endpoint_url": ENDPOINT, "region_name": REGION, "aws_access_key_id": ACCESS_KEY,
              "aws_secret_access_key": SECRET_KEY}
OBJECTS = {f"size/{size}": CONTENT[:size] for size in CASES["sizes"]} | {key: key.encode() for key in CASES["keys"]}
SEVERAL_PARTS = CONTENT[:max(CASES["sizes"])]
# On some machines, boto3 would choose the CRT client, which is tested by itself.
CLASSIC = TransferConfig(preferred_transfer_client="classic")

s3 = boto3.client("s3", **CONNECTION)
crt = s3transfer.crt.create_s3_crt_client(
    REGION, awscrt.auth.AwsCredentialsProvider.new_static(ACCESS_KEY, SECRET_KEY), use_ssl=CA is not None, verify=CA)
failures: list[str] = []


@contextmanager
def check(what: str) -> Iterator[None]:
    """A failure does not stop the other checks."""
    try:
        yield
    except Exception:
        failures.append(what)
        print(f"WRONG {what}: {traceback.format_exc(limit=2)[-900:]}", file=sys.stderr, flush=True)
    else:
        print(f"ok {what}", flush=True)


def same(got: object, want: object) -> None:
    if got != want:
        raise AssertionError(f"got {repr(got)[:400]}, wanted {repr(want)[:400]}")


class Client:
    """A way to write and read whole objects, in a bucket of its own."""
    bucket: str

    def __init__(self) -> None:
        s3.create_bucket(Bucket=self.bucket)


class TransferManager(Client):
    bucket = "transfer-manager"

    def put(self, key: str, data: bytes) -> None:
        s3.upload_fileobj(io.BytesIO(data), self.bucket, key, Config=CLASSIC)

    def get(self, key: str) -> bytes:
        s3.copy({"Bucket": self.bucket, "Key": key}, self.bucket, "copy", Config=CLASSIC)
        s3.download_file(self.bucket, "copy", "downloaded", Config=CLASSIC)
        s3.delete_object(Bucket=self.bucket, Key="copy")
        return Path("downloaded").read_bytes()


class Presigner(Client):
    bucket = "presigner"

    def fetch(self, operation: str, key: str, method: str, data: bytes | None = None) -> bytes:
        url = s3.generate_presigned_url(operation, {"Bucket": self.bucket, "Key": key})
        # Version 2 signs the content type, and urllib would add one.
        request = urllib.request.Request(url, data, {"Content-Type": ""}, method=method)
        with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=CA)) as response:
            return response.read()

    def put(self, key: str, data: bytes) -> None:
        self.fetch("put_object", key, "PUT", data)

    def get(self, key: str) -> bytes:
        return self.fetch("get_object", key, "GET")


class CrtTransferManager(Client):
    """The CRT client as boto3 and the AWS CLI drive it."""
    bucket = "crt-transfer-manager"

    def __init__(self) -> None:
        super().__init__()
        serializer = s3transfer.crt.BotocoreCRTRequestSerializer(botocore.session.Session(), dict(CONNECTION))
        self.transfers = s3transfer.crt.CRTTransferManager(crt, serializer)

    def put(self, key: str, data: bytes) -> None:
        self.transfers.upload(io.BytesIO(data), self.bucket, key).result()

    def get(self, key: str) -> bytes:
        self.transfers.download(self.bucket, key, "downloaded").result()
        return Path("downloaded").read_bytes()


class Crt(Client):
    """The CRT client without options. It then learns the size of an object from a request for its first range."""
    bucket = "crt"

    def send(self, method: str, key: str, headers: list[tuple[str, str]], data: bytes | None = None) -> bytes:
        request = awscrt.http.HttpRequest(
            method, f"/{self.bucket}/{urllib.parse.quote(key)}",
            awscrt.http.HttpHeaders([("Host", urllib.parse.urlsplit(ENDPOINT).netloc), *headers]),
            None if data is None else io.BytesIO(data))
        body = io.BytesIO()
        crt.make_request(type=awscrt.s3.S3RequestType[f"{method}_OBJECT"], request=request,
                         on_body=lambda chunk, **_: body.write(chunk)).finished_future.result()
        return body.getvalue()

    def put(self, key: str, data: bytes, **metadata: str) -> None:
        headers = [(f"x-amz-meta-{name}", value) for name, value in metadata.items()]
        self.send("PUT", key, [("Content-Length", str(len(data))), *headers], data)

    def get(self, key: str) -> bytes:
        return self.send("GET", key, [])


class ObjectStore(Client):
    bucket = "object-store"

    def __init__(self) -> None:
        super().__init__()
        self.store = S3Store(
            self.bucket, endpoint=ENDPOINT, region=REGION, access_key_id=ACCESS_KEY, secret_access_key=SECRET_KEY,
            client_options={"root_certificate": Path(CA).read_bytes()} if CA else {"allow_http": True})

    def put(self, key: str, data: bytes, **metadata: str) -> None:
        obstore.put(self.store, key, data, attributes=metadata)

    def get(self, key: str) -> bytes:
        obstore.copy(self.store, key, "copy")
        data = bytes(obstore.get(self.store, "copy").bytes())
        obstore.delete(self.store, "copy")
        return data


def listed(bucket: str, **arguments: str) -> list[str]:
    page = s3.list_objects_v2(Bucket=bucket, **arguments)
    return [each.get("Key") or each["Prefix"] for each in page.get("Contents", []) + page.get("CommonPrefixes", [])]


def round_trips(client: TransferManager | Presigner | CrtTransferManager | Crt | ObjectStore,
                objects: dict[str, bytes]) -> None:
    for key, data in objects.items():
        with check(f"{client.bucket}: {key!r}"):
            client.put(key, data)
            same(client.get(key), data)
    with check(f"{client.bucket}: the keys are listed, and no upload is left"):
        same(listed(client.bucket), sorted(objects))
        same(s3.list_multipart_uploads(Bucket=client.bucket).get("Uploads"), None)


plain_crt, rust = Crt(), ObjectStore()
# A path of object_store cannot have control characters.
printable = {key: data for key, data in OBJECTS.items() if key.isprintable()}
for each in TransferManager(), Presigner(), CrtTransferManager(), plain_crt:
    round_trips(each, OBJECTS)
round_trips(rust, printable)

with check("object-store: it lists and deletes all keys"):
    paths = [each["path"] for each in obstore.list(rust.store).collect()]
    same(paths, sorted(printable))
    obstore.delete(rust.store, paths)
    same(listed(rust.bucket), [])

# boto3 refuses to send such metadata.
for writer in plain_crt, rust:
    for content in b"1", SEVERAL_PARTS:
        with check(f"{writer.bucket}: metadata outside ASCII on {len(content)} bytes"):
            writer.put("described", content, author=CASES["metadata"]["text"])
            same(writer.get("described"), content)
            same(s3.head_object(Bucket=writer.bucket, Key="described")["Metadata"], {"author": CASES["metadata"]["returned"]})

with check("object-store: ranges and conditional writes"):
    first = obstore.put(rust.store, "digits", b"0123456789", mode="create")
    same([bytes(each) for each in obstore.get_ranges(rust.store, "digits", starts=[0, 8], ends=[1, 10])], [b"0", b"89"])
    same(bytes(obstore.get(rust.store, "digits", options={"range": {"suffix": 3}}).bytes()), b"789")
    obstore.put(rust.store, "digits", b"new", mode={"e_tag": first["e_tag"]})
    same(rust.get("digits"), b"new")
    obstore.delete(rust.store, "digits")

for content in b"", b"1", SEVERAL_PARTS:
    with check(f"crt: {len(content)} bytes without an announced length"):
        plain_crt.send("PUT", "streamed", [], content)
        same(plain_crt.get("streamed"), content)

with check("object-store: an unfinished upload is neither an object nor a prefix"):
    rust.put("table/old", b"1")
    writers = [obstore.open_writer(rust.store, key) for key in ("table/new", "fresh/part/new")]
    for writer in writers:
        writer.write(SEVERAL_PARTS)
        writer.flush()
    same([each["Key"] for each in s3.list_multipart_uploads(Bucket=rust.bucket)["Uploads"]], ["fresh/part/new", "table/new"])
    obstore.delete(rust.store, ["table/old", "described"])
    same((listed(rust.bucket), obstore.list_with_delimiter(rust.store)["common_prefixes"]), ([], []))
    for writer in writers:
        writer.close()
    same(obstore.list_with_delimiter(rust.store)["common_prefixes"], ["fresh", "table"])
    same(rust.get("table/new"), SEVERAL_PARTS)

sys.exit(f"WRONG {len(failures)} checks" if failures else 0)
