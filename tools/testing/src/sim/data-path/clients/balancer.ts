import { pause } from '@rfs/base/env';
import { fetchCompleteBlocks, type NamenodeConnector } from '@rfs/client/data-movement';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { pick } from '../../clients/workload.js';
import type { LedgerFile } from '../checks/ledger.js';
import type { ClientContext } from './context.js';

/** A balancer plans its moves from a listing that may be this old. */
const PLANNING_MS = 3000;

/** Moves a replica of the file to a datanode that has none, with the calls of the balancer. Throws the client's errors. */
export async function moveReplica(
  { world, ledger, random, process, ending }: ClientContext,
  connector: NamenodeConnector,
  file: LedgerFile,
): Promise<void> {
  const { blocks = [] } = (await fetchCompleteBlocks(connector.namenodes, ledger.inodeOf(file).id)) ?? {};
  const block = pick(random, [...blocks.filter((each) => each.length > 0), undefined]);
  if (block === undefined) return;
  const holders = block.flat().map(({ node }) => node.id.datanodeUuid);
  const targets = (await connector.reports()).filter(
    ({ datanodeInfo }) => !holders.includes(datanodeInfo.id.datanodeUuid),
  );
  if (targets.length === 0) return;
  const replicas = pick(random, block);
  const [source, proxy] = [pick(random, replicas), pick(random, replicas).node];
  await pause(process, random.below(2) * random.below(PLANNING_MS));
  const target = pick(random, targets).datanodeInfo;
  const move = { block: source.block, source: source.node, proxy, target, storageType: StorageTypeProto.DISK };
  await connector.replace(move, { moveTimeoutMs: 0, stop: ending });
  world.count('moves');
}
