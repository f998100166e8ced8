#!/usr/bin/env bash
# The example of the README: one file by hdfs://, S3 and the mount.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/../s3/s3_lib.sh"
source "$here/mount_lib.sh"
aws=$(dirname "$("$clients/venv.sh" awscli awscli==1.46.3)")/aws
start_s3 1
"$rfs" fs -mkdir /data
start_mount mnt /data
echo hello > mnt/a.txt
same "$("$rfs" fs -cat hdfs:///data/a.txt) $("$aws" s3 cp s3://data/a.txt -) $(cat mnt/a.txt)" "hello hello hello" "one file in three ways"
echo new | "$aws" s3 cp - s3://data/a.txt
same "$(cat mnt/a.txt)" new "the mount opens the object that has replaced it"
