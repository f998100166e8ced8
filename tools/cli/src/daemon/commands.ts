import {
  clientOptions,
  clientRules,
  datanodeOptions,
  datanodeRules,
  httpSecurityOptions,
  httpSecurityRules,
  kmsOptions,
  kmsRules,
  namenodeOptions,
  namenodeRules,
  s3Options,
  userOptions,
  webOptions,
} from '@rfs/base/config';
import type { DaemonCommand } from './configure.js';

// The command lines of the daemons, apart from their code: `rfs completion` needs them too, and loads no daemon.

/** A namenode is also a client of its own filesystem: it copies what is left of files that lost blocks. */
export const NAMENODE = {
  name: 'namenode',
  table: { ...clientOptions, ...namenodeOptions },
  rules: namenodeRules,
  switches: {
    bootstrap: 'create a new filesystem in an empty directory; a single namenode does this unless datanodes have one',
    adopt:
      "first take the filesystem over from Apache's stopped namenodes, unless that has happened (docs/guides/clusters/moving-in.md)",
    export: "do not start; write the namespace as an image from which Apache's namenode starts",
    force: 'with --export: go on although Apache may lose files, or be unable to read them',
    'dry-run': 'with --export: only report what would be lost',
    json: 'with --export: print the report as JSON',
  },
  parameters: {
    layout:
      'with --export: the layout version of the image, such as --layout=-67 for Hadoop 3.4; by default the one that was imported',
    'migrate-store':
      'do not start; copy the namespace to the store with this URL, or with "local" to the name directory',
  },
} satisfies DaemonCommand;

/** A restore has the settings of the namenode that it prepares. */
export const RESTORE = {
  name: 'restore',
  table: NAMENODE.table,
  rules: NAMENODE.rules,
  takesWords: true,
  usage: `$0 FILE | --in-place | --report [FILE] | --adopt [PATH...] [options]

Prepares a stopped namenode from a file of "rfs backup". It becomes the only member of its group, with the addresses, the name
and the store in its settings, and starts in safe mode. The other members then join, with empty directories or with the same
backup restored.

Run it as the user of the namenode, and with its settings. In a federation, run it on one namenode of each nameservice.`,
  switches: {
    overwrite: 'delete the file system that the name directories or the remote store have now, and list what is lost',
    'dry-run': 'only list the changes that this namenode has and the backup lacks',
    json: 'print the loss report as one line of JSON',
    'in-place': 'use no file, but go on from what this namenode has, after a majority is lost for good',
    report: 'ask the running cluster which files are lost, changed or open, and how many blocks are newer',
    adopt: 'in the running cluster, give files that were appended to or truncated the content of their newer replicas',
  },
} satisfies DaemonCommand;

/** The steps before a move from Apache HDFS have the settings of its namenode. */
const ADOPT = { name: 'adopt', table: NAMENODE.table, rules: NAMENODE.rules, switches: { json: 'print JSON' } };

export const CHECK = {
  ...ADOPT,
  usage: `$0 --check [options]

A dry run of the migration and of a rollback, while Apache runs. It imports the image and the edits into a temporary store in the
first name directory, and changes nothing else. It reports what the migration needs, and what rfs keeps, ignores or refuses, with
all refused paths. The exit code is 1 if something is refused. Run it on the first namenode, as its user and with its settings.`,
} satisfies DaemonCommand;

export const PREPARE = {
  ...ADOPT,
  usage: `$0 --prepare [options]

Imports the image and the edits of Apache's namenode while it runs. Each repetition catches up with its edits, so that
"rfs namenode --adopt" has little left to do. Run it on the first namenode, as its user and with its settings.`,
} satisfies DaemonCommand;

export const ABORT = {
  ...ADOPT,
  usage: `$0 --abort [options]

Undoes a cutover ("rfs namenode --adopt") that has failed or was interrupted, so that Apache's namenodes can start again. Run it
on the first namenode, as its user and with its settings. After a cutover that has finished, use "rfs namenode --export".`,
} satisfies DaemonCommand;

/** A datanode is also a DFS client: for WebHDFS it reads and writes whole files. */
export const DATANODE = {
  name: 'datanode',
  table: { ...clientOptions, ...datanodeOptions },
  rules: datanodeRules,
  switches: {},
} satisfies DaemonCommand;

/** The KMS shares the settings for logins, TLS, groups and the log with the namenodes, and is their client. */
export const KMS = {
  name: 'kms',
  table: { ...clientOptions, ...httpSecurityOptions, ...userOptions, ...webOptions, ...kmsOptions },
  rules: kmsRules,
  switches: {},
} satisfies DaemonCommand;

/** The S3 gateway is a client of the namenodes. Its admin port has their settings for logins and TLS. */
export const S3 = {
  name: 's3',
  table: { ...clientOptions, ...httpSecurityOptions, ...userOptions, ...webOptions, ...s3Options },
  rules: [...clientRules, ...httpSecurityRules],
  switches: {},
  epilogue: `Keys and tenants, each with its own --help:
  rfs s3 key create [USER] | list [USER] | revoke ACCESS_KEY
  rfs s3 tenant NAME`,
} satisfies DaemonCommand;
