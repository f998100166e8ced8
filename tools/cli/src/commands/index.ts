import type { CommandEntry, Feature } from '../contract/index.js';

/** The subcommands of the core, with HDFS's spelling. */
const CORE_COMMANDS: Readonly<Record<string, CommandEntry>> = {
  up: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a complete cluster on this machine',
    load: async () => (await import('./up.js')).upCommand,
  },
  namenode: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a namenode',
    load: async () => (await import('./namenode.js')).namenodeCommand,
  },
  journalnode: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a journal node, a Raft voter that stores the log but no namespace',
    load: async () => (await import('./namenode.js')).journalnodeCommand,
  },
  datanode: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a datanode',
    load: async () => (await import('./datanode.js')).datanodeCommand,
  },
  kms: {
    group: 'daemon',
    stability: 'stable',
    summary: 'run a key management server (KMS) for encryption zones',
    load: async () => (await import('./kms.js')).kmsCommand,
  },
  s3: {
    group: 'daemon',
    stability: 'beta',
    summary: 'run an S3 gateway, or manage its access keys and tenants',
    load: async () => (await import('./s3/index.js')).s3Command,
  },
  fs: {
    group: 'client',
    stability: 'stable',
    summary: 'run a file system command: -ls, -put, -get, -cat, -mkdir, -rm, -mv, ...',
    load: async () => (await import('./fs/index.js')).fsCommand,
  },
  dfs: {
    group: 'client',
    stability: 'stable',
    summary: 'the same as fs, for users of "hdfs dfs"',
    load: async () => (await import('./fs/index.js')).fsCommand,
  },
  mount: {
    group: 'client',
    stability: 'beta',
    summary: 'mount a directory of the cluster with FUSE',
    load: async () => (await import('./mount/index.js')).mountCommand,
  },
  dfsadmin: {
    group: 'admin',
    stability: 'stable',
    summary: 'administer the cluster: -report, -safemode, -setQuota, -refreshNodes, ...',
    load: async () => (await import('./dfsadmin/index.js')).dfsadminCommand,
  },
  balancer: {
    group: 'daemon',
    stability: 'stable',
    summary: 'balance disk usage across datanodes',
    load: async () => (await import('./balancer/index.js')).balancerCommand,
  },
  placement: {
    group: 'admin',
    stability: 'beta',
    summary: 'compare block placement policies on a simulated cluster',
    load: async () => (await import('./placement.js')).placementSimulationCommand,
  },
  haadmin: {
    group: 'admin',
    stability: 'stable',
    summary: 'manage namenode high availability: status, failover, membership',
    load: async () => (await import('./haadmin/index.js')).haadminCommand,
  },
  federation: {
    group: 'admin',
    stability: 'beta',
    summary: 'partition the namespace across nameservices: status, add, move, merge, spread',
    load: async () => (await import('./federation/index.js')).federationCommand,
  },
  fsck: {
    group: 'admin',
    stability: 'stable',
    summary: 'check files for missing, corrupt and under-replicated blocks',
    load: async () => (await import('./fsck/index.js')).fsckCommand,
  },
  doctor: {
    group: 'admin',
    stability: 'stable',
    summary: 'diagnose problems in the configuration, this host and the cluster',
    load: async () => (await import('./doctor/index.js')).doctorCommand,
  },
  'ok-to-stop': {
    group: 'admin',
    stability: 'stable',
    summary: 'check whether daemons can be stopped without losing data availability or quorum',
    load: async () => (await import('./ok-to-stop.js')).okToStopCommand,
  },
  top: {
    group: 'admin',
    stability: 'stable',
    summary: 'show the busiest users, jobs, operations and directories, or the causes of slow operations',
    load: async () => (await import('./top.js')).topCommand,
  },
  throttle: {
    group: 'admin',
    stability: 'stable',
    summary: "set or remove a user's request rate limit",
    load: async () => (await import('./throttle.js')).throttleCommand,
  },
  bench: {
    group: 'admin',
    stability: 'stable',
    summary: 'run a one-minute benchmark and compare the results with typical values',
    load: async () => (await import('./bench/index.js')).benchCommand,
  },
  events: {
    group: 'client',
    stability: 'stable',
    summary: 'list or follow namespace change events',
    load: async () => (await import('./events/index.js')).eventsCommand,
  },
  token: {
    group: 'client',
    stability: 'stable',
    summary: 'create, inspect and cancel delegation tokens',
    load: async () => (await import('./security/token.js')).tokenCommand,
  },
  cert: {
    group: 'admin',
    stability: 'stable',
    summary: 'create a CA and issue certificates for a secure cluster',
    load: async () => (await import('./security/cert.js')).certCommand,
  },
  getconf: {
    group: 'client',
    stability: 'stable',
    summary: 'print configuration values and namenode addresses',
    load: async () => (await import('./getconf.js')).getconfCommand,
  },
  access: {
    group: 'client',
    stability: 'beta',
    summary: "show a user's permissions on a path, and the policy, ACL or mode that decides them",
    load: async () => (await import('./security/access.js')).explainAccessCommand,
  },
  groups: {
    group: 'client',
    stability: 'stable',
    summary: 'show the groups of users, as resolved by the namenode',
    load: async () => (await import('./security/groups.js')).groupsCommand,
  },
  ec: {
    group: 'admin',
    stability: 'stable',
    summary: 'manage erasure coding policies and convert files in place',
    load: async () => (await import('./ec/index.js')).ecCommand,
  },
  cacheadmin: {
    group: 'admin',
    stability: 'stable',
    summary: 'manage cache pools and cache directives',
    load: async () => (await import('./caching/index.js')).cacheadminCommand,
  },
  crypto: {
    group: 'admin',
    stability: 'stable',
    summary: 'create, list and re-encrypt encryption zones',
    load: async () => (await import('./security/crypto.js')).cryptoCommand,
  },
  key: {
    group: 'admin',
    stability: 'stable',
    summary: 'create, roll, list and delete encryption zone keys',
    load: async () => (await import('./security/key.js')).keyCommand,
  },
  debug: {
    group: 'admin',
    stability: 'stable',
    summary: 'run low-level repair commands: verifyMeta, computeMeta, recoverLease',
    load: async () => (await import('./debug/index.js')).debugCommand,
  },
  snapshotDiff: {
    group: 'client',
    stability: 'stable',
    summary: 'show the differences between two snapshots of a directory',
    load: async () => (await import('./snapshots.js')).snapshotDiffCommand,
  },
  lsSnapshottableDir: {
    group: 'client',
    stability: 'stable',
    summary: 'list snapshottable directories',
    load: async () => (await import('./snapshots.js')).lsSnapshottableDirCommand,
  },
  lsSnapshot: {
    group: 'client',
    stability: 'stable',
    summary: 'list the snapshots of a directory',
    load: async () => (await import('./snapshots.js')).lsSnapshotCommand,
  },
  login: {
    group: 'client',
    stability: 'beta',
    summary: 'log in with OIDC and save a delegation token',
    load: async () => (await import('./security/login.js')).loginCommand,
  },
};

/** All subcommands of a build with these features. */
export function listSubcommands(features: readonly Feature[]): Readonly<Record<string, CommandEntry>> {
  const all: Readonly<Record<string, CommandEntry>> = {
    ...CORE_COMMANDS,
    ...Object.fromEntries(features.flatMap(({ commands = {} }) => Object.entries(commands))),
    completion: {
      group: 'client',
      stability: 'stable',
      summary: 'print a completion script for bash, zsh or fish',
      load: async () => (await import('./completion/index.js')).createCompletionCommand(all),
    },
    version: {
      group: 'client',
      stability: 'stable',
      summary: 'print the rfs version and the compatible HDFS version',
      load: async () => (await import('./version.js')).versionCommand,
    },
  };
  return all;
}

/** The subcommand with this name. Upper and lower case do not matter. */
export function findSubcommand(name: string, features: readonly Feature[]): CommandEntry | undefined {
  return Object.entries(listSubcommands(features)).find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1];
}
