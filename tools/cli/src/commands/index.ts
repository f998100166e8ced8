import type { CommandEntry, Feature } from '../contract/index.js';

/** The subcommands of the core, in the order of the overview, with HDFS's spelling. */
const CORE_COMMANDS: Readonly<Record<string, CommandEntry>> = {
  up: {
    summary: 'run a whole cluster on this machine',
    load: async () => (await import('./up.js')).up,
  },
  namenode: {
    summary: 'run a namenode in the foreground',
    load: async () => (await import('./namenode.js')).namenode,
  },
  journalnode: {
    summary: 'run a journal node in the foreground: it votes but has no namespace',
    load: async () => (await import('./namenode.js')).journalnode,
  },
  datanode: {
    summary: 'run a datanode in the foreground',
    load: async () => (await import('./datanode.js')).datanode,
  },
  kms: {
    summary: 'run a key management server for encryption zones in the foreground',
    load: async () => (await import('./kms.js')).kms,
  },
  s3: {
    summary: 'run an S3 gateway in the foreground, or manage its keys and tenants',
    load: async () => (await import('./s3/index.js')).s3,
  },
  fs: {
    summary: "HDFS's shell: ls, put, get, cat, mkdir, rm, mv, ...",
    load: async () => (await import('./fs/index.js')).fs,
  },
  mount: {
    summary: 'show a directory of the cluster as a local directory, with FUSE',
    load: async () => (await import('./mount/index.js')).mount,
  },
  dfsadmin: {
    summary: "the operator's commands: -report, -safemode, quotas, -refreshNodes, ...",
    load: async () => (await import('./dfsadmin/index.js')).dfsadmin,
  },
  balancer: {
    summary: 'move replicas from full datanodes to emptier ones',
    load: async () => (await import('./balancer/index.js')).balancer,
  },
  placement: {
    summary: 'compare the policies that place replicas, on a simulated cluster',
    load: async () => (await import('./placement.js')).placement,
  },
  haadmin: {
    summary: 'manage the group of namenodes: states, failover, status, members',
    load: async () => (await import('./haadmin/index.js')).haadmin,
  },
  federation: {
    summary: 'divide the namespace among several groups of namenodes: status, add, move, merge, spread',
    load: async () => (await import('./federation/index.js')).federation,
  },
  fsck: {
    summary: 'check the files under a path and list those that lost blocks',
    load: async () => (await import('./fsck/index.js')).fsck,
  },
  doctor: {
    summary: 'look for problems in the settings, on this machine and in the cluster, and say what to do',
    load: async () => (await import('./doctor/index.js')).doctor,
  },
  'ok-to-stop': {
    summary: 'check that daemons can stop now without making data unreadable or losing the quorum',
    load: async () => (await import('./ok-to-stop.js')).okToStop,
  },
  top: {
    summary: 'show the busiest users, jobs, operations and directories',
    load: async () => (await import('./top.js')).top,
  },
  throttle: {
    summary: 'limit the calls per second of one user, or end that',
    load: async () => (await import('./throttle.js')).throttle,
  },
  bench: {
    summary: 'measure your cluster in a minute, and compare it with what is usual',
    load: async () => (await import('./bench/index.js')).bench,
  },
  events: {
    summary: 'show the changes of the namespace, and follow them',
    load: async () => (await import('./events/index.js')).events,
  },
  token: {
    summary: 'make, show and cancel the tokens with which users get into a secure cluster',
    load: async () => (await import('./security/token.js')).token,
  },
  cert: {
    summary: 'make a CA and the certificates of a secure cluster',
    load: async () => (await import('./security/cert.js')).cert,
  },
  getconf: {
    summary: 'show the configuration: namenodes, the value of a key',
    load: async () => (await import('./getconf.js')).getconf,
  },
  access: {
    summary: 'say what a user may do at a path, and which policy, ACL or mode decides',
    load: async () => (await import('./security/access.js')).access,
  },
  groups: {
    summary: 'show the groups of users, as the namenode sees them',
    load: async () => (await import('./security/groups.js')).groups,
  },
  ec: {
    summary: 'erasure coding: show and set policies, convert files in place',
    load: async () => (await import('./ec/index.js')).ec,
  },
  cacheadmin: {
    summary: 'keep files in the memory of datanodes: cache pools and directives',
    load: async () => (await import('./caching/index.js')).cacheadmin,
  },
  crypto: {
    summary: 'create, list and re-encrypt encryption zones',
    load: async () => (await import('./security/crypto.js')).crypto,
  },
  key: {
    summary: 'create, roll, list and delete the keys of encryption zones',
    load: async () => (await import('./security/key.js')).key,
  },
  debug: {
    summary: 'repair files manually: verifyMeta, computeMeta, recoverLease',
    load: async () => (await import('./debug/index.js')).debug,
  },
  snapshotDiff: {
    summary: 'show the changes between two snapshots of a directory',
    load: async () => (await import('./snapshots.js')).snapshotDiff,
  },
  lsSnapshottableDir: {
    summary: 'list the directories that may have snapshots',
    load: async () => (await import('./snapshots.js')).lsSnapshottableDir,
  },
  lsSnapshot: {
    summary: 'list the snapshots of a directory',
    load: async () => (await import('./snapshots.js')).lsSnapshot,
  },
  login: {
    summary: 'log in at the OIDC provider of a secure cluster, and save a delegation token',
    load: async () => (await import('./security/login.js')).login,
  },
};

/** All subcommands of a build with these features, in the order of the overview. */
export function commandsOf(features: readonly Feature[]): Readonly<Record<string, CommandEntry>> {
  const all: Readonly<Record<string, CommandEntry>> = {
    ...CORE_COMMANDS,
    ...Object.fromEntries(features.flatMap(({ commands = {} }) => Object.entries(commands))),
    completion: {
      summary: 'print a script that completes commands and paths in bash, zsh or fish',
      load: async () => (await import('./completion/index.js')).completionOf(all),
    },
    version: {
      summary: 'print the version of rfs and of the HDFS that it is compatible with',
      load: async () => (await import('./version.js')).version,
    },
  };
  return all;
}

/** The subcommand with this name. Upper and lower case do not matter. */
export function commandNamed(name: string, features: readonly Feature[]): CommandEntry | undefined {
  return Object.entries(commandsOf(features)).find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1];
}
