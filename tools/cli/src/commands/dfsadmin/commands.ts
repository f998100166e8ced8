import { setBalancerBandwidth } from './bandwidth.js';
import { declareLost, decommission, recommission } from './decommission.js';
import { listDeleted, purgeDeleted } from './deleted.js';
import { fetchImage } from './fetch-image.js';
import { finalizeUpgrade, metasave, restoreFailedStorage, rollEdits, saveNamespace, upgrade } from './maintenance.js';
import {
  deleteBlockPool,
  evictWriters,
  getBalancerBandwidth,
  getDatanodeInfo,
  getVolumeReport,
  refreshNamenodes,
  shutdownDatanode,
  triggerBlockReport,
} from './on-datanodes.js';
import { listOpenFiles } from './open-files.js';
import { clrQuota, clrSpaceQuota, setQuota, setSpaceQuota } from './quota.js';
import { reconfig } from './reconfig.js';
import {
  genericRefresh,
  refreshCallQueue,
  refreshNodes,
  refreshServiceAcl,
  refreshSuperUserGroupsConfiguration,
  refreshUserToGroupsMappings,
} from './refresh.js';
import { replicaTrash } from './replica-trash.js';
import { report } from './report.js';
import { safemode } from './safemode.js';
import { allowSnapshot, disallowSnapshot, provisionSnapshotTrash } from './snapshots.js';
import type { Subcommand } from './subcommand.js';
import { printTopology } from './topology.js';
import { rollingUpgrade } from './upgrades.js';

/** All commands, in the order of the help text. */
const COMMANDS: readonly Subcommand[] = [
  report,
  printTopology,
  safemode,
  listOpenFiles,
  setQuota,
  clrQuota,
  setSpaceQuota,
  clrSpaceQuota,
  allowSnapshot,
  disallowSnapshot,
  provisionSnapshotTrash,
  listDeleted,
  purgeDeleted,
  saveNamespace,
  rollEdits,
  restoreFailedStorage,
  metasave,
  fetchImage,
  finalizeUpgrade,
  upgrade,
  rollingUpgrade,
  refreshNodes,
  decommission,
  recommission,
  declareLost,
  refreshUserToGroupsMappings,
  refreshSuperUserGroupsConfiguration,
  refreshServiceAcl,
  refreshCallQueue,
  genericRefresh,
  reconfig,
  getDatanodeInfo,
  getVolumeReport,
  replicaTrash,
  triggerBlockReport,
  setBalancerBandwidth,
  getBalancerBandwidth,
  evictWriters,
  refreshNamenodes,
  deleteBlockPool,
  shutdownDatanode,
];

const BY_NAME: ReadonlyMap<string, Subcommand> = new Map(
  COMMANDS.map((command) => [command.usage.split(' ', 1)[0]!, command]),
);

const HEAD = 'Usage: rfs dfsadmin [-fs hdfs://host:port] [--conf directory] [-D name=value] [--json] COMMAND\n';

/** The command with this name, which includes its dash. */
export function commandNamed(name: string): Subcommand | undefined {
  return BY_NAME.get(name);
}

/** The help text for all commands, or for one. */
export function helpText(name?: string): string {
  const one = name === undefined ? undefined : commandNamed(name.startsWith('-') ? name : `-${name}`);
  if (one !== undefined) return entry(one);
  return `${HEAD}\n${COMMANDS.map(entry).join('')}  -help [cmd]\n        Prints help for all commands, or for one command.\n`;
}

function entry({ usage, help }: Subcommand): string {
  return `  ${usage}\n        ${help}\n`;
}
