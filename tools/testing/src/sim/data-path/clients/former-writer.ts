import { pause } from '@rfs/base/env';
import { type BlockId, idToText } from '@rfs/base/ids';
import { DatanodeDialer } from '@rfs/client/network';
import { writeRawReplica } from '@rfs/client/writing/raw-replica.fixture';
import {
  DatanodeReportTypeProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { SIM_SUPERUSER } from '../../clients/calls.js';
import { pick } from '../../clients/workload.js';
import { assertInvariant, InvariantViolation } from '../../world/invariant.js';
import { type DiskReplica, replicasOn } from '../checks/disk-replicas.js';
import { commonPrefixBytes, type LedgerFile } from '../checks/ledger.js';
import type { DatanodeMachine } from '../machines/datanode.js';
import type { ClientContext } from './context.js';

/** A datanode checks a new replica at once only if its token is older than ten seconds. */
const TOKEN_AGES_MS = [0, 0, 12_000];
const POLL_MS = 500;
/** After a hung disk or a pause, a datanode executes the requests that have waited within this time. */
const CATCH_UP_MS = 3000;
/** A datanode checks the writer of an unfinalized replica every 30 s. */
const REMOVAL_MS = 75_000;

/**
 * Uses a write token for a block of a closed file, as its former writer could: to create a replica with other bytes, or to
 * reopen one. No datanode may accept that (docs/contributing/security.md#former-writers).
 */
export async function forgeReplica(client: ClientContext, file: LedgerFile): Promise<void> {
  const { world, ledger, dfs, random, process, network } = client;
  const { blocks } = await dfs.blockLocations(file.path, 0, file.bytes.length);
  const nodes = await dfs.datanodeReport(DatanodeReportTypeProto.LIVE);
  const tokens = world.leader?.services.clients.blockTokens;
  if (blocks.length === 0 || nodes.length === 0 || tokens === undefined) return;
  const [{ b: block, locs }, node] = [pick(random, blocks), pick(random, nodes)];
  const { blockBytes, bytesPerChecksum } = world.plan;
  const reopens = locs.some(({ id }) => id.datanodeUuid === node.id.datanodeUuid);
  // A writer can get a token for a newer stamp, and then leave it unused.
  const generationStamp = block.generationStamp + Number(reopens);
  const operations = reopens ? (['create', 'append', 'recover'] as const) : (['create'] as const);
  const issue = tokens.source({ user: SIM_SUPERUSER, realUser: undefined }, operations);
  const token = issue({ ...block, generationStamp }, blockBytes);
  await pause(process, pick(random, TOKEN_AGES_MS));
  const lengthBytes = block.numBytes ?? 0;
  const bytes = random.bytes(reopens ? 1 : lengthBytes);
  const finalizes = random.below(3) > 0;
  const machine = world.datanodes.find(({ host }) => host.name === node.id.hostName)!;
  const forgery = new Forgery(client, file, machine, block.blockId, bytes);
  if (!reopens) forgery.watch(generationStamp);
  const [ackedBytes, newGenerationStamp] = reopens ? [lengthBytes, generationStamp] : [0, 0];
  const outcome = await writeRawReplica(
    {
      ...{ block, token, ackedBytes, sentBytes: ackedBytes, newGenerationStamp, bytesPerChecksum },
      targets: { nodes: [node], storageTypes: [StorageTypeProto.DISK], storageIds: [] },
      clientName: 'DFSClient_former',
      stage: reopens
        ? pick(random, [Stage.PIPELINE_SETUP_APPEND, Stage.PIPELINE_SETUP_APPEND_RECOVERY])
        : Stage.PIPELINE_SETUP_CREATE,
      blockSizeBytes: reopens ? lengthBytes : blockBytes,
      lazyPersist: false,
      span: undefined,
    },
    bytes,
    finalizes,
    dfs.settings,
    new DatanodeDialer(dfs.settings, process, async () => undefined, network),
  );
  forgery.isSent = true;
  world.count('forgeries');
  const isAccepted = reopens ? outcome !== 'refused' : finalizes && outcome === 'acknowledged';
  assertInvariant(
    !isAccepted || ledger.inodeOf(file).holder !== undefined,
    'former writer',
    () => `${machine.host.name} lets a former writer ${reopens ? 'reopen' : 'create'} ${block.blockId} (${file.path})`,
  );
}

/** The replica with wrong bytes that a former writer has begun on a datanode, until it is gone. */
class Forgery {
  /** True when the former writer has stopped sending. */
  isSent = false;
  private readonly client: ClientContext;
  private readonly file: LedgerFile;
  private readonly machine: DatanodeMachine;
  private readonly idText: string;
  private readonly bytes: Uint8Array;

  constructor(client: ClientContext, file: LedgerFile, machine: DatanodeMachine, id: number, bytes: Uint8Array) {
    this.client = client;
    this.file = file;
    this.machine = machine;
    this.idText = idToText(id as BlockId);
    this.bytes = bytes;
  }

  isIn({ machine, idText, data, isFinalized, isTorn }: DiskReplica): boolean {
    const isPrefix = (): boolean => commonPrefixBytes(data.bytes, this.bytes) === data.bytes.length;
    return machine === this.machine && idText === this.idText && !isFinalized && (isTorn || isPrefix());
  }

  /** The datanode must remove the replica, unless it is disturbed. If it restarts first, nothing is promised for the file. */
  watch(stamp: number): void {
    const { machine, file } = this;
    const { ledger, progress, process, world } = this.client;
    const { scheduler, fail } = world.site;
    const [faults, { starts }] = [progress.watch(file, process), machine];
    let [lastAbsentMs, wasActive] = [scheduler.nowMs, true];
    const giveUp = (): void => {
      ledger.distrust(file, Number.POSITIVE_INFINITY);
      ledger.forget(file);
    };
    const inspect = (): void => {
      const exists = replicasOn(machine).some((replica) => this.isIn(replica));
      if (exists && (!machine.isServing || machine.starts !== starts)) {
        giveUp();
        return;
      }
      const isActive = exists || (!this.isSent && !process.hasEnded);
      // A reader's locations may still name a datanode whose replica has just been deleted.
      if (isActive || wasActive) ledger.distrust(file, scheduler.nowMs + POLL_MS);
      wasActive = isActive;
      if (!exists) lastAbsentMs = scheduler.nowMs;
      if (scheduler.nowMs - lastAbsentMs > REMOVAL_MS && faults.isCalm())
        fail(new InvariantViolation('former writer', `${machine.host.name} keeps a forged replica of ${this.idText}`));
      if (isActive || progress.hasHadTrouble(machine, scheduler.nowMs - CATCH_UP_MS)) scheduler.after(POLL_MS, inspect);
      else ledger.forgeries.splice(ledger.forgeries.indexOf(this), 1);
    };
    // The removal is not synced, so a power failure can undo it.
    machine.afterNextLoss.push(() => {
      if (replicasOn(machine).some((replica) => replica.stamp === stamp && this.isIn(replica))) giveUp();
    });
    ledger.forgeries.push(this);
    inspect();
  }
}
