#!/usr/bin/env bash
# Tables over S3: pyarrow, pyiceberg and DuckDB.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
python=$(python_with_tables)
duckdb=$(from_conda duckdb duckdb-cli=1.5.1 duckdb-extension-httpfs=1.5.1)/duckdb
start_s3 1
"$python" "$here/tables.py"

sql() {
  "$duckdb" -unsigned -csv -noheader -bail -c "load httpfs; create secret (type s3, key_id '$AWS_ACCESS_KEY_ID',
    secret '$AWS_SECRET_ACCESS_KEY', endpoint '${AWS_ENDPOINT_URL#http://}', url_style 'path', use_ssl false); $1" | tail -n 1
}
same "$(sql "select count(*), sum(id) from read_parquet('s3://tables/arrow/*/*.parquet', hive_partitioning = true) where part = 3")" \
  200000,100000100000 "DuckDB reads a partition of pyarrow's table"
sql "copy (select range as id, range % 4 as part, md5(range::text) as text from range(1000000)) to 's3://tables/duck' (format parquet, partition_by part)" > /dev/null
same "$(sql "select count(*), sum(id) from 's3://tables/duck/**/*.parquet'")" 1000000,499999500000 "DuckDB writes a partitioned table, and reads it"
"$rfs" fs -get /tables/duck duck
same "$(sql "select count(distinct text) from 'duck/*/*.parquet'")" 1000000 "the table is the same over hdfs://"
