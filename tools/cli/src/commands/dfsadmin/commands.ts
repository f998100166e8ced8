import { setBalancerBandwidthSubcommand } from './bandwidth.js';
import {
  deleteBlockPoolSubcommand,
  evictWritersSubcommand,
  getBalancerBandwidthSubcommand,
  getDatanodeInfoSubcommand,
  getVolumeReportSubcommand,
  refreshNamenodesSubcommand,
  shutdownDatanodeSubcommand,
  triggerBlockReportSubcommand,
} from './datanode-commands.js';
import { declareDatanodeLostSubcommand, decommissionSubcommand, recommissionSubcommand } from './decommission.js';
import { listDeletedSubcommand, purgeDeletedSubcommand } from './deleted.js';
import { fetchImageSubcommand } from './fetch-image.js';
import {
  finalizeUpgradeSubcommand,
  metasaveSubcommand,
  restoreFailedStorageSubcommand,
  rollEditsSubcommand,
  saveNamespaceSubcommand,
  upgradeSubcommand,
} from './maintenance.js';
import { listOpenFilesSubcommand } from './open-files.js';
import { clrQuotaSubcommand, clrSpaceQuotaSubcommand, setQuotaSubcommand, setSpaceQuotaSubcommand } from './quota.js';
import { reconfigSubcommand } from './reconfig.js';
import {
  genericRefreshSubcommand,
  refreshCallQueueSubcommand,
  refreshNodesSubcommand,
  refreshServiceAclSubcommand,
  refreshSuperUserGroupsConfigurationSubcommand,
  refreshUserToGroupsMappingsSubcommand,
} from './refresh.js';
import { replicaTrashSubcommand } from './replica-trash.js';
import { dfsAdminReportSubcommand } from './report.js';
import { safemodeSubcommand } from './safemode.js';
import { allowSnapshotSubcommand, disallowSnapshotSubcommand, provisionSnapshotTrashSubcommand } from './snapshots.js';
import type { DfsAdminSubcommand } from './subcommand.js';
import { printTopologySubcommand } from './topology.js';
import { rollingUpgradeSubcommand } from './upgrades.js';

/** All commands, in the order of the help text. */
const COMMANDS: readonly DfsAdminSubcommand[] = [
  dfsAdminReportSubcommand,
  printTopologySubcommand,
  safemodeSubcommand,
  listOpenFilesSubcommand,
  setQuotaSubcommand,
  clrQuotaSubcommand,
  setSpaceQuotaSubcommand,
  clrSpaceQuotaSubcommand,
  allowSnapshotSubcommand,
  disallowSnapshotSubcommand,
  provisionSnapshotTrashSubcommand,
  listDeletedSubcommand,
  purgeDeletedSubcommand,
  saveNamespaceSubcommand,
  rollEditsSubcommand,
  restoreFailedStorageSubcommand,
  metasaveSubcommand,
  fetchImageSubcommand,
  finalizeUpgradeSubcommand,
  upgradeSubcommand,
  rollingUpgradeSubcommand,
  refreshNodesSubcommand,
  decommissionSubcommand,
  recommissionSubcommand,
  declareDatanodeLostSubcommand,
  refreshUserToGroupsMappingsSubcommand,
  refreshSuperUserGroupsConfigurationSubcommand,
  refreshServiceAclSubcommand,
  refreshCallQueueSubcommand,
  genericRefreshSubcommand,
  reconfigSubcommand,
  getDatanodeInfoSubcommand,
  getVolumeReportSubcommand,
  replicaTrashSubcommand,
  triggerBlockReportSubcommand,
  setBalancerBandwidthSubcommand,
  getBalancerBandwidthSubcommand,
  evictWritersSubcommand,
  refreshNamenodesSubcommand,
  deleteBlockPoolSubcommand,
  shutdownDatanodeSubcommand,
];

const BY_NAME: ReadonlyMap<string, DfsAdminSubcommand> = new Map(
  COMMANDS.map((command) => [command.usage.split(' ', 1)[0]!, command]),
);

/** DFSAdmin ignores the case of these names only. */
const CASE_INSENSITIVE = ['-allowSnapshot', '-disallowSnapshot', '-provisionSnapshotTrash'];

const HEAD = 'Usage: rfs dfsadmin [-fs hdfs://host:port] [--conf directory] [-D name=value] [--json] COMMAND\n';

/** The command with this name, which includes its dash. */
export function findDfsAdminSubcommand(name: string): DfsAdminSubcommand | undefined {
  return BY_NAME.get(CASE_INSENSITIVE.find((each) => each.toLowerCase() === name.toLowerCase()) ?? name);
}

/** The help text for all commands, or for one. */
export function dfsAdminHelpText(name?: string): string {
  const one = name === undefined ? undefined : findDfsAdminSubcommand(name.startsWith('-') ? name : `-${name}`);
  if (one !== undefined) return entry(one);
  return `${HEAD}\n${COMMANDS.map(entry).join('')}  -help [cmd]\n        Prints help for all commands, or for one command.\n`;
}

function entry({ usage, help }: DfsAdminSubcommand): string {
  return `  ${usage}\n        ${help}\n`;
}
