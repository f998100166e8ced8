import type { CommandEntry, Feature } from '../contract/index.js';

/** The subcommands of the core, with HDFS's spelling. */
const CORE_COMMANDS: Readonly<Record<string, CommandEntry>> = {
  up: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a complete cluster on this machine',
    load: async () => (await import('./up.js')).up,
  },
  namenode: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a namenode',
    load: async () => (await import('./namenode.js')).namenode,
  },
  journalnode: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a journal node, a Raft voter that stores the log but no namespace',
    load: async () => (await import('./namenode.js')).journalnode,
  },
  datanode: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a datanode',
    load: async () => (await import('./datanode.js')).datanode,
  },
  kms: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a key management server (KMS) for encryption zones',
    load: async () => (await import('./kms.js')).kms,
  },
  s3: {
    group: 'daemon',
    stability: 'beta',
    summary: 'run an S3 gateway, or manage its access keys and tenants',
    load: async () => (await import('./s3/index.js')).s3,
  },
  fs: {
    group: 'client',
    stability: 'stable',
    summary: 'run a file system command: -ls, -put, -get, -cat, -mkdir, -rm, -mv, ...',
    load: async () => (await import('./fs/index.js')).fs,
  },
  dfs: {
    group: 'client',
    stability: 'stable',
    summary: 'the same as fs, for users of "hdfs dfs"',
    load: async () => (await import('./fs/index.js')).fs,
  },
  mount: {
    group: 'client',
    stability: 'beta',
    summary: 'mount a directory of the cluster with FUSE',
    load: async () => (await import('./mount/index.js')).mount,
  },
  dfsadmin: {
    group: 'admin',
    stability: 'stable',
    summary: 'administer the cluster: -report, -safemode, -setQuota, -refreshNodes, ...',
    load: async () => (await import('./dfsadmin/index.js')).dfsadmin,
  },
  balancer: {
    group: 'daemon',
    stability: 'stable',
    summary: 'balance disk usage across datanodes',
    load: async () => (await import('./balancer/index.js')).balancer,
  },
  placement: {
    group: 'admin',
    stability: 'beta',
    summary: 'compare block placement policies on a simulated cluster',
    load: async () => (await import('./placement.js')).placement,
  },
  haadmin: {
    group: 'admin',
    stability: 'stable',
    summary: 'manage namenode high availability: status, failover, membership',
    load: async () => (await import('./haadmin/index.js')).haadmin,
  },
  federation: {
    group: 'admin',
    stability: 'beta',
    summary: 'partition the namespace across nameservices: status, add, move, merge, spread',
    load: async () => (await import('./federation/index.js')).federation,
  },
  fsck: {
    group: 'admin',
    stability: 'stable',
    summary: 'check files for missing, corrupt and under-replicated blocks',
    load: async () => (await import('./fsck/index.js')).fsck,
  },
  doctor: {
    group: 'admin',
    stability: 'stable',
    summary: 'diagnose problems in the configuration, this host and the cluster',
    load: async () => (await import('./doctor/index.js')).doctor,
  },
  'ok-to-stop': {
    group: 'admin',
    stability: 'stable',
    summary: 'check whether daemons can be stopped without losing data availability or quorum',
    load: async () => (await import('./ok-to-stop.js')).okToStop,
  },
  top: {
    group: 'admin',
    stability: 'stable',
    summary: 'show the busiest users, jobs, operations and directories',
    load: async () => (await import('./top.js')).top,
  },
  throttle: {
    group: 'admin',
    stability: 'stable',
    summary: "set or remove a user's request rate limit",
    load: async () => (await import('./throttle.js')).throttle,
  },
  bench: {
    group: 'admin',
    stability: 'stable',
    summary: 'run a one-minute benchmark and compare the results with typical values',
    load: async () => (await import('./bench/index.js')).bench,
  },
  events: {
    group: 'client',
    stability: 'stable',
    summary: 'list or follow namespace change events',
    load: async () => (await import('./events/index.js')).events,
  },
  token: {
    group: 'client',
    stability: 'stable',
    summary: 'create, inspect and cancel delegation tokens',
    load: async () => (await import('./security/token.js')).token,
  },
  cert: {
    group: 'admin',
    stability: 'stable',
    summary: 'create a CA and issue certificates for a secure cluster',
    load: async () => (await import('./security/cert.js')).cert,
  },
  getconf: {
    group: 'client',
    stability: 'stable',
    summary: 'print configuration values and namenode addresses',
    load: async () => (await import('./getconf.js')).getconf,
  },
  access: {
    group: 'client',
    stability: 'beta',
    summary: "show a user's permissions on a path, and the policy, ACL or mode that decides them",
    load: async () => (await import('./security/access.js')).access,
  },
  groups: {
    group: 'client',
    stability: 'stable',
    summary: 'show the groups of users, as resolved by the namenode',
    load: async () => (await import('./security/groups.js')).groups,
  },
  ec: {
    group: 'admin',
    stability: 'stable',
    summary: 'manage erasure coding policies and convert files in place',
    load: async () => (await import('./ec/index.js')).ec,
  },
  cacheadmin: {
    group: 'admin',
    stability: 'stable',
    summary: 'manage cache pools and cache directives',
    load: async () => (await import('./caching/index.js')).cacheadmin,
  },
  crypto: {
    group: 'admin',
    stability: 'stable',
    summary: 'create, list and re-encrypt encryption zones',
    load: async () => (await import('./security/crypto.js')).crypto,
  },
  key: {
    group: 'admin',
    stability: 'stable',
    summary: 'create, roll, list and delete encryption zone keys',
    load: async () => (await import('./security/key.js')).key,
  },
  debug: {
    group: 'admin',
    stability: 'stable',
    summary: 'run low-level repair commands: verifyMeta, computeMeta, recoverLease',
    load: async () => (await import('./debug/index.js')).debug,
  },
  snapshotDiff: {
    group: 'client',
    stability: 'stable',
    summary: 'show the differences between two snapshots of a directory',
    load: async () => (await import('./snapshots.js')).snapshotDiff,
  },
  lsSnapshottableDir: {
    group: 'client',
    stability: 'stable',
    summary: 'list snapshottable directories',
    load: async () => (await import('./snapshots.js')).lsSnapshottableDir,
  },
  lsSnapshot: {
    group: 'client',
    stability: 'stable',
    summary: 'list the snapshots of a directory',
    load: async () => (await import('./snapshots.js')).lsSnapshot,
  },
  login: {
    group: 'client',
    stability: 'beta',
    summary: 'log in with OIDC and save a delegation token',
    load: async () => (await import('./security/login.js')).login,
  },
};

/** All subcommands of a build with these features. */
export function commandsOf(features: readonly Feature[]): Readonly<Record<string, CommandEntry>> {
  const all: Readonly<Record<string, CommandEntry>> = {
    ...CORE_COMMANDS,
    ...Object.fromEntries(features.flatMap(({ commands = {} }) => Object.entries(commands))),
    completion: {
      group: 'client',
      stability: 'stable',
      summary: 'print a completion script for bash, zsh or fish',
      load: async () => (await import('./completion/index.js')).completionOf(all),
    },
    version: {
      group: 'client',
      stability: 'stable',
      summary: 'print the rfs version and the compatible HDFS version',
      load: async () => (await import('./version.js')).version,
    },
  };
  return all;
}

/** The subcommand with this name. Upper and lower case do not matter. */
export function commandNamed(name: string, features: readonly Feature[]): CommandEntry | undefined {
  return Object.entries(commandsOf(features)).find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1];
}
