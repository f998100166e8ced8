"""Uses a bucket that is spread over two nameservices, and has the mount point m. The argument is the CA's file."""
import sys

import boto3
from botocore.exceptions import ClientError

s3 = boto3.client('s3', verify=sys.argv[1])
keys = sorted([f'k{n}' for n in range(12)] + ['m.txt', 'm/a', 'm/b/c', 'p/q'])
for key in keys:
    etag = s3.put_object(Bucket='bucket', Key=key, Body=b'old', IfNoneMatch='*')['ETag']
    s3.put_object(Bucket='bucket', Key=key, Body=key.encode(), IfMatch=etag)
    for condition in {'IfMatch': etag}, {'IfNoneMatch': '*'}:
        try:
            s3.put_object(Bucket='bucket', Key=key, Body=b'late', **condition)
            sys.exit(f'WRONG {key} was replaced with {condition}')
        except ClientError as error:
            assert error.response['Error']['Code'] == 'PreconditionFailed', error
    assert s3.get_object(Bucket='bucket', Key=key)['Body'].read() == key.encode()
print('ok S3 writes with conditions in a spread bucket')


def listed(**options):
    pages = s3.get_paginator('list_objects_v2').paginate(Bucket='bucket', PaginationConfig={'PageSize': 3}, **options)
    return [name for page in pages for name in sorted(
        [each['Key'] for each in page.get('Contents', [])] + [each['Prefix'] for each in page.get('CommonPrefixes', [])])]


assert listed() == keys, listed()
assert listed(Delimiter='/') == keys[:-3] + ['m/', 'p/'], listed(Delimiter='/')
print('ok and lists it in order')

for key in 'big0', 'big1', 'big2', 'm/big':
    upload = {'Bucket': 'bucket', 'Key': key, 'UploadId': s3.create_multipart_upload(Bucket='bucket', Key=key)['UploadId']}
    bodies = [b'a' * (5 << 20), b'b']
    parts = [{'PartNumber': n, 'ETag': s3.upload_part(**upload, PartNumber=n, Body=body)['ETag']} for n, body in enumerate(bodies, 1)]
    s3.complete_multipart_upload(**upload, MultipartUpload={'Parts': parts})
    assert s3.get_object(Bucket='bucket', Key=key)['Body'].read() == b''.join(bodies)
print('ok and joins the parts of uploads')
