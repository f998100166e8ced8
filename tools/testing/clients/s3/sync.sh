#!/usr/bin/env bash
# The AWS CLI, s3fs and rclone copy a tree to the gateway and back, and keep it in step.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
aws=$(dirname "$("$clients/venv.sh" awscli awscli==1.46.3)")/aws
rclone=$(from_conda rclone rclone=1.73.3)/rclone
start_s3 1
mkdir -p tree/a/b tree/a.b
for name in a/1 a/b/2 a.b/3 a+ a0 'with space' 'é€&%=?'; do echo "$name" > "tree/$name"; done
: > tree/empty
random_bytes 30 > tree/big

"$aws" s3 mb s3://cli > /dev/null
"$aws" s3 sync --only-show-errors tree s3://cli/tree
# It compares two sorted lists, so a wrong order would make it copy again.
same "$("$aws" s3 sync --dryrun tree s3://cli/tree)" "" "aws s3 sync has nothing to do the second time"
"$aws" s3 mv --recursive --only-show-errors s3://cli/tree s3://cli/moved
"$aws" s3 sync --only-show-errors s3://cli/moved back
diff -r tree back
same "$("$aws" s3 ls s3://cli | xargs)" "PRE moved/" "aws s3 mv and sync bring the same tree back"
same "$(random_bytes 20 | "$aws" s3 cp - s3://cli/piped && "$rfs" fs -cat /cli/piped | digest)" "$(random_bytes 20 | digest)" "aws s3 cp from a pipe"
write_table() { "$rfs" fs -mkdir -p /cli/table/year=1; "$rfs" fs -put tree /cli/table/year=1; }
write_table
"$aws" s3 rm --recursive --only-show-errors s3://cli/table/
same "$("$rfs" fs -ls -C /cli | xargs)" "/cli/moved /cli/piped" "aws s3 rm --recursive removes a table that was written over hdfs://"
write_table
"$("$clients/venv.sh" s3fs s3fs==2027.1.0)" - << 'END'
import s3fs, urllib.request
fs = s3fs.S3FileSystem()
assert urllib.request.urlopen(fs.url("cli/moved/with space")).read() == b"with space\n"
fs.put("tree/big", "cli/table/private", ACL="private", chunksize=8 << 20)
assert not fs.exists("cli/a:b")
fs.rm("cli/table", recursive=True)
END
same "$("$rfs" fs -ls -C /cli | xargs)" "/cli/moved /cli/piped" "so does s3fs, and its presigned URLs work"
"$aws" s3 rb --force s3://cli > /dev/null
same "$("$aws" s3 ls)" "" "aws s3 rb --force"

export RCLONE_CONFIG=/dev/null RCLONE_CONFIG_RFS_TYPE=s3 RCLONE_CONFIG_RFS_PROVIDER=Other RCLONE_CONFIG_RFS_ENV_AUTH=true
export RCLONE_CONFIG_RFS_ENDPOINT=$AWS_ENDPOINT_URL RCLONE_S3_UPLOAD_CUTOFF=10M RCLONE_RETRIES=1 RCLONE_LOG_LEVEL=ERROR
"$rclone" sync tree rfs:clone/tree
"$rclone" check tree rfs:clone/tree
ok "rclone sync, and rclone check by MD5"
rm -r tree/a/b
echo changed > tree/a0
touch -d 2020-02-02 tree/a+
"$rclone" sync tree rfs:clone/tree
same "$("$rclone" lsf -R --files-only --format pst rfs:clone/tree | sort)" "$("$rclone" lsf -R --files-only --format pst tree | sort)" \
  "rclone sync follows a deletion, a change and a new time"
"$rclone" copy rfs:clone/tree/a0 copy
"$rfs" fs -truncate -w 0 /clone/tree/a0 > /dev/null
echo CHANGED | "$rfs" fs -appendToFile - /clone/tree/a0
"$rclone" sync rfs:clone/tree/ copy --include a0
same "$(cat copy/a0)" CHANGED "rclone sync follows a file that another protocol has rewritten with the same length"
"$rfs" fs -put tree /clone/over-hdfs
"$rclone" copy rfs:clone/over-hdfs cloned
diff -r tree cloned
ok "rclone reads files that were written over hdfs://"
"$rclone" purge rfs:clone
same "$("$rclone" lsd rfs:)" "" "rclone purge"
