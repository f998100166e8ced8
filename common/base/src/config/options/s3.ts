import { defineOption, defineOptionalOption } from '../option.js';
import { addressSetting, durationSetting, integerSetting, listSetting, stringSetting } from '../option-types.js';

/** The settings of `rfs s3`. The ports are those of Apache Ozone's gateway. */
export const s3Options = {
  s3Address: defineOption({
    key: 'rfs.s3.address',
    type: addressSetting(9878),
    default: '0.0.0.0:9878',
    flag: 'address',
    help: 'Address of the S3 endpoint. It uses HTTPS unless dfs.http.policy is HTTP_ONLY.',
  }),
  s3AdminAddress: defineOption({
    key: 'rfs.s3.admin-address',
    type: addressSetting(19_878),
    default: '0.0.0.0:19878',
    flag: 'admin-address',
    help: 'Address of the gateway\'s /health and /metrics endpoints. If it is set on a client, "rfs doctor" checks that gateway.',
  }),
  s3Workers: defineOptionalOption({
    key: 'rfs.s3.workers',
    type: integerSetting(1, 256),
    flag: 'workers',
    help:
      'Number of threads that serve connections. The default is one per core, limited to one per 256 MiB of the ' +
      'memory limit, and to 16. Lower it on a machine that the gateway shares with other daemons.',
  }),
  s3Bucket: defineOptionalOption({
    key: 'rfs.s3.bucket.<name>',
    type: stringSetting(),
    help: 'The directory of this bucket. Other buckets are the top-level directories.',
  }),
  s3Domains: defineOptionalOption({
    key: 'rfs.s3.domains',
    type: listSetting(),
    flag: 'domains',
    help:
      'Domain for virtual-hosted-style requests: with s3.example.com, the host BUCKET.s3.example.com selects a ' +
      'bucket. Path-style requests always work.',
  }),
  s3PublicBuckets: defineOptionalOption({
    key: 'rfs.s3.public-buckets',
    type: listSetting(),
    flag: 'public-buckets',
    help: 'Buckets in which objects can be marked public-read. Anyone can read such objects without a key.',
  }),
  s3Region: defineOption({
    key: 'rfs.s3.region',
    type: stringSetting(),
    default: 'us-east-1',
    flag: 'region',
    help: 'The region that the gateway reports. Set it if clients expect another region.',
  }),
  s3UploadLifetimeMs: defineOption({
    key: 'rfs.s3.upload.lifetime',
    type: durationSetting('s', 1000),
    default: '7d',
    help: 'Time after which an incomplete upload is removed. Shorten it to free the space of abandoned uploads sooner.',
  }),
  s3Principal: defineOptionalOption({
    key: 'rfs.s3.kerberos.principal',
    type: stringSetting(),
    help: 'With Kerberos: the principal of the gateway, such as s3/_HOST@REALM. Its user must be a superuser.',
  }),
  s3Keytab: defineOptionalOption({
    key: 'rfs.s3.keytab.file',
    type: stringSetting(),
    help: "The keytab of the gateway's principal.",
  }),
};
