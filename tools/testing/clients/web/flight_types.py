"""Compares Flight with pyarrow on every logical type, and attacks it: python flight_types.py DESCRIPTION_OF_RFS_UP"""
import json
import operator
import random
import sys
import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, time, timedelta
from decimal import Decimal
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.flight as flight
import pyarrow.parquet as pq
import requests

cluster = json.loads(sys.argv[1])
client = flight.connect(cluster["namenodes"][0]["flight"])


def ok(what, got, want=True):
    if got != want:
        sys.exit(f"WRONG {what}: got {str(got)[:1500]}, wanted {str(want)[:500]}")
    print(f"ok {what}", flush=True)


def put(path, data):
    requests.put(f"{cluster['webhdfs']}/webhdfs/v1{path}", data=data, timeout=60,
                 params={"op": "CREATE", "user.name": "root", "overwrite": "true"}).raise_for_status()


def parquet(table, **options):
    out = pa.BufferOutputStream()
    pq.write_table(table, out, **options)
    return out.getvalue().to_pybytes()


def arrow(table):
    out = pa.BufferOutputStream()
    with pa.ipc.new_file(out, table.schema) as writer:
        writer.write_table(table)
    return out.getvalue().to_pybytes()


def stream(path, user="root", **words):
    options = flight.FlightCallOptions(headers=[(b"user.name", user.encode())], timeout=120)
    return client.do_get(flight.Ticket(json.dumps({"path": path, **words})), options)


def read(path, **words):
    table = stream(path, **words).read_all()
    table.validate(full=True)
    return table


def refusal(path, **words):
    try:
        read(path, **words)
    except pa.ArrowException as error:
        return str(error)
    return "not refused"


def column(type, *values):
    return pa.array([*values, None], type)


BIG = 1234567890123456789
MOMENTS = [datetime(1969, 12, 31, 23, 59, 59), datetime(2024, 5, 1, 12), datetime(2200, 1, 1)]
TIMES = [time(0, 0), time(12, 30), time(23, 59, 59)]
DAYS = [date(1, 1, 1), date(2024, 5, 1), date(9999, 12, 31)]
# In UTF-16, the last two have the other order.
TEXTS = ["06", "\uff5e and more than twelve bytes", "\U0001f600"]
# Columns that a filter can compare, each with its second value as a literal.
COMPARABLE = {
    "bool": (column(pa.bool_(), False, True, True), True),
    **{f"int{bits}": (column(f"int{bits}", -2 ** (bits - 1), 5, 2 ** (bits - 1) - 1), 5) for bits in [8, 16, 32]},
    **{f"uint{bits}": (column(f"uint{bits}", 0, 2 ** bits - 2, 2 ** bits - 1), 2 ** bits - 2) for bits in [8, 16, 32, 64]},
    "int64": (column(pa.int64(), BIG - 1, BIG, BIG + 1), BIG),
    **{name: (column(name, float("-inf"), 0.5, float("nan")), 0.5) for name in ["float32", "float64"]},
    **{str(type): (column(type, Decimal("-9.99"), Decimal("10.01"), Decimal("10.02")), 10.01)
       for type in [pa.decimal32(9, 2), pa.decimal64(18, 2), pa.decimal128(9, 2), pa.decimal128(38, 10), pa.decimal256(20, 2)]},
    **{str(type): (column(type, *TEXTS), TEXTS[1]) for type in [pa.string(), pa.large_string(), pa.string_view()]},
    "dictionary": (column(pa.string(), *TEXTS).dictionary_encode(), TEXTS[1]),
    **{name: (column(name, *DAYS), "2024-05-01") for name in ["date32", "date64"]},
    **{name: (column(name, *TIMES), "12:30:00") for name in ["time32[s]", "time32[ms]", "time64[us]", "time64[ns]"]},
    **{f"timestamp[{unit}]": (column(pa.timestamp(unit), *MOMENTS), "2024-05-01T12:00:00") for unit in ["s", "ms", "us"]},
    "timestamp[ns]": (column(pa.timestamp("ns", "Europe/Rome"), BIG - 1, BIG, BIG + 1), "2009-02-14T01:31:30.123456789+02:00"),
}
OTHERS = {
    "null": pa.nulls(4),
    "float16": column(pa.float32(), 1, 2.5, -3).cast(pa.float16()),
    "decimal256": column(pa.decimal256(76, 2), Decimal(10 ** 70 + 1), Decimal(1), Decimal(-1)),
    **{str(type): column(type, b"", b"\xff\x00", b"x" * 20) for type in [pa.binary(), pa.large_binary(), pa.binary_view()]},
    "fixed": column(pa.binary(2), b"ab", b"cd", b"ef"),
    "duration": column(pa.duration("us"), timedelta(1), timedelta(-2), timedelta(0)),
    "uuid": column(pa.uuid(), *[uuid.UUID(int=n).bytes for n in range(3)]),
    "json": column(pa.json_(), "{}", "[1]", "2"),
    **{name: column(type, [1, None], [2, 3], [4, 5]) for name, type in
       [("list", pa.list_(pa.int32())), ("large_list", pa.large_list(pa.int32())), ("pair", pa.list_(pa.int32(), 2))]},
    "map": column(pa.map_(pa.string(), pa.list_(pa.int8())), [("a", [1])], [], [("b", None), ("c", [2, 3])]),
    "struct": column(pa.struct([("a", pa.string()), ("b", pa.struct([("c", pa.bool_())]))]),
                     {"a": "x", "b": {"c": True}}, {"a": None, "b": None}, {"a": "z", "b": {"c": None}}),
    "struct.a": column(pa.int8(), 1, 2, 3),
}
OPERATORS = {"==": operator.eq, "!=": operator.ne, "<": operator.lt, ">=": operator.ge,
             "in": operator.eq, "not in": operator.ne}
table = pa.table({"row": range(4), **{name: values for name, (values, _) in COMPARABLE.items()}, **OTHERS})


def values(table, name):
    # repr: NaN equals itself.
    return repr(table[name].to_pylist() if name != "timestamp[ns]" else table[name].cast(pa.int64()).to_pylist())


def differences(got, wanted):
    return [name for name in wanted.column_names if values(got, name) != values(wanted, name)]


for format, encode in [("parquet", parquet), ("arrow", arrow)]:
    path, data = f"/types/all.{format}", encode(table)
    put(path, data)
    direct = pq.read_table(pa.BufferReader(data)) if format == "parquet" else table
    ok(f"{format}: every type has the values that pyarrow reads", differences(read(path), direct), [])
    got = read(path, filter=[["row", "in", [1, 3]]])
    ok(f"{format}: also after a filter", differences(got, pa.concat_tables([direct.slice(1, 1), direct.slice(3, 1)])), [])
    ok(f"{format}: and the types that were written, or that pyarrow reads, except for views in Parquet",
       [field.name for field in got.schema if field.type not in [each[field.name].type for each in [table, direct]]],
       ["string_view", "binary_view"] if format == "parquet" else [])
    wrong = []
    for name, (array, literal) in COMPARABLE.items():
        plain = (array.cast(pa.int64()) if name == "timestamp[ns]" else array).to_pylist()
        for sign, compare in OPERATORS.items():
            rows = read(path, columns=["row"], filter=[[name, sign, [literal] if "in" in sign else literal]])["row"].to_pylist()
            if rows != [row for row in range(3) if compare(plain[row], plain[1])]:
                wrong.append((name, sign, rows))
    ok(f"{format}: filters on {len(COMPARABLE)} types", wrong, [])
    put(f"/sparse-{format}/a.{format}", data)
    put(f"/sparse-{format}/b.{format}", encode(table.select(["row"])))
    ok(f"{format}: a column of any type that a file lacks is null",
       [each.null_count for each in read(f"/sparse-{format}").slice(4).columns], [0] + [4] * (table.num_columns - 1))

until = pa.table({"n": [1], "until": [datetime(9999, 12, 31)], "all": [[{"at": datetime(1, 1, 1)}]]})
put("/types/int96.parquet", parquet(until, use_deprecated_int96_timestamps=True, store_schema=False))
ok("INT96 times reach the year 9999", read("/types/int96.parquet", filter=[["until", ">", "2300-01-01"]]).to_pylist(), until.to_pylist())

# While one user reads slowly, another one does her worst.
large = pa.table({"n": range(3_000_000)})
put("/large.parquet", parquet(large))
slow = stream("/large.parquet", user="alice")
first = slow.read_chunk().data

bomb = pa.table({"s": pa.DictionaryArray.from_arrays([0] * 4096, ["x" * 500_000])})
put("/bomb.parquet", parquet(bomb, compression="zstd", store_schema=False))
ok("2 GB in a file of 1 KB are refused", "rfs.flight.worker.memory" in refusal("/bomb.parquet", user="eve"))

good, chance = parquet(pa.table({"n": range(20), "s": ["text"] * 20}), store_schema=False), random.Random(1)
places = [5, *chance.sample(range(4, len(good)), 11)]
for at in places:
    put(f"/damaged/{at}.parquet", good[:at] + bytes([good[at] ^ 0xff]) + good[at + 1:])
with ThreadPoolExecutor(2) as pool:
    refusal_texts = list(pool.map(lambda at: refusal(f"/damaged/{at}.parquet", user="eve"), places))
ok("a damaged page is refused, with the name of its file", "/damaged/5.parquet: The Parquet file is damaged" in refusal_texts[0])
ok("other damage is refused in the same way, if it shows", [each for each in refusal_texts if each != "not refused" and "/damaged/" not in each], [])
ok("a mistyped column is refused", 'no column "prize"' in refusal("/large.parquet", user="eve", columns=["prize"]))
ok("the slow reader has noticed nothing", pa.concat_tables([pa.Table.from_batches([first]), slow.read_all()]).equals(large))

with ThreadPoolExecutor(30) as pool:
    sums = list(pool.map(lambda _: pc.sum(read("/types/all.arrow")["row"]).as_py(), range(60)))
ok("more requests than workers wait for their turn", sums, [6] * 60)
