import { unreachable } from '@rfs/base/assert';
import { pause, type Random } from '@rfs/base/env';
import { isDefect } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { NamenodeConnector } from '@rfs/client/data-movement';
import { DfsClient } from '@rfs/client/dfs';
import { SIM_SUPERUSER } from '../../clients/calls.js';
import { pick } from '../../clients/workload.js';
import { SIM_EC_POLICY } from '../../model/model-block-groups.js';
import { assertInvariant, InvariantViolation } from '../../world/invariant.js';
import { drawInitialWallClockMs, type SimProcess } from '../../world/process.js';
import { commonPrefixBytes, DIRECTORY, type Ledger, LedgerFile } from '../checks/ledger.js';
import type { ProgressChecker } from '../checks/progress.js';
import { SimThreadNetwork } from '../machines/sockets.js';
import type { SimHost } from '../machines/tcp.js';
import type { ClientJob } from '../plan.js';
import type { DataPathWorld } from '../world.js';
import { moveReplica } from './balancer.js';
import type { ClientContext, ClientEnvironment } from './context.js';
import { forgeReplica } from './former-writer.js';
import { takeSnapshot } from './snapshots.js';
import { FileWriter } from './writer.js';

const MAX_FILES = 12;
const READER_PAUSE_MS = 3000;
const POLL_MS = 1000;
/** A client that wants a file closed asks this often. A new lease recovery would preempt the running one. */
const [RECOVERY_POLLS, POLLS_PER_RECOVERY] = [12, 4];

/** The jobs that have a file to themselves. */
type ChangingJob = Exclude<ClientJob, 'create' | 'read' | 'move' | 'snapshot'>;

/** One process with the product's client, and its workload. */
export class DataPathClient implements ClientContext {
  readonly world: DataPathWorld;
  readonly ledger: Ledger;
  readonly progress: ProgressChecker;
  readonly process: SimProcess;
  readonly network: SimThreadNetwork;
  readonly dfs: DfsClient;
  readonly random: Random;
  readonly log: Logger;
  private readonly stopping = new AbortController();
  readonly ending: AbortSignal = this.stopping.signal;
  private connector: NamenodeConnector | undefined;

  constructor({ world, ledger, progress }: ClientEnvironment, host: SimHost) {
    const { site } = world;
    const random = site.random.fork(`${host.name} ${site.scheduler.eventCount}`);
    this.world = world;
    this.ledger = ledger;
    this.progress = progress;
    this.random = random;
    this.log = site.logOf(host.name);
    this.process = site.newProcess({ rate: 1, wallMs: drawInitialWallClockMs(random) });
    this.network = new SimThreadNetwork(site.tcp, host, this.process, random.fork('network'));
    this.dfs = new DfsClient({
      authority: 'sim',
      config: world.configFor('client'),
      user: SIM_SUPERUSER,
      clock: this.process,
      random: random.fork('client'),
      network: this.network,
      linearizableReads: true,
    });
  }

  get isAlive(): boolean {
    return !this.process.hasEnded;
  }

  /** Runs random jobs until `stop` is called. Then the process exits. */
  async work(): Promise<void> {
    const { plan, cluster } = this.world;
    while (!this.ending.aborted) {
      await pause(this.process, 1 + this.random.below(cluster.plan.thinkMs));
      await this.attempt(this.run(pick(this.random, plan.jobs)));
    }
    this.dfs.close();
    this.process.end();
  }

  /** The client finishes its job, and exits. */
  stop(): void {
    this.process.run(() => this.stopping.abort());
  }

  /** Takes the lease of a file from its writer, which may be running. */
  takeLease(file: LedgerFile): void {
    const { site } = this.world;
    const ended = (): void => {
      file.leaseRequests--;
      file.leaseRequestedMs = site.scheduler.nowMs;
    };
    file.leaseRequests++;
    this.process.run(() => void this.attempt(this.dfs.recoverLease(file.path)).then(ended, site.fail));
  }

  /**
   * Reads a range, in several parts with pauses in between. It must be from one version of the file, and reach as far as was
   * promised when the read began. Throws the client's errors.
   */
  async read(file: LedgerFile, position: number, lengthBytes: number, parts = 1): Promise<void> {
    const { path, formerVersions, flushedBytes } = file;
    const [versionsBefore, beganMs] = [formerVersions.length, this.world.site.scheduler.nowMs];
    const stream = await this.dfs.open(path);
    const into = new Uint8Array(lengthBytes);
    let count = 0;
    for (let part = 1; part <= parts; part++) {
      if (part > 1) await pause(this.process, this.random.below(READER_PAUSE_MS));
      count += await stream.read(position + count, into.subarray(count, Math.ceil((lengthBytes * part) / parts)));
    }
    if (!this.ledger.isTrustedSince(file, beganMs)) return;
    const versions = [...formerVersions.slice(versionsBefore), file.untruncated ?? file.bytes];
    const right = Math.max(
      ...versions.map((each) => commonPrefixBytes(into.subarray(0, count), each.subarray(position))),
    );
    assertInvariant(right === count, 'read', () => `a reader of ${path} gets a wrong byte at ${position + right}`);
    if (versions.length > 1) return;
    const promised = Math.min(flushedBytes, file.flushedBytes, position + lengthBytes);
    assertInvariant(
      position + count >= promised,
      'read',
      () => `${path} ends at ${stream.lengthBytes} for a reader, but ${flushedBytes} bytes were acknowledged`,
    );
    this.world.count('reads');
  }

  /** Records the length of a file if it is closed, and returns true then. */
  async settleIfClosed(file: LedgerFile): Promise<boolean> {
    if (!(await this.dfs.isFileClosed(file.path))) return false;
    this.ledger.settled(file, (await this.dfs.getFileInfo(file.path))!.lengthBytes);
    return true;
  }

  async attempt(work: Promise<unknown>): Promise<Error | undefined> {
    try {
      await work;
      return undefined;
    } catch (error) {
      if (error instanceof InvariantViolation || isDefect(error)) throw error;
      this.log.info('failed', { error });
      return error as Error;
    }
  }

  private async run(job: ClientJob): Promise<void> {
    const { files, snapshotFiles } = this.ledger;
    const fits = (file: LedgerFile): boolean => {
      if (job === 'read' || job === 'move') return true;
      if (file.owner?.isAlive) return false;
      if (job === 'delete') return true;
      return job === 'recover' ? !file.isSettled : file.isSettled && !file.isStriped && !file.mayBeDamaged;
    };
    if (job === 'create') return files.length < MAX_FILES ? this.create() : this.run('delete');
    if (job === 'snapshot') return takeSnapshot(this);
    const candidates = [...files.filter(fits), ...(job === 'read' ? snapshotFiles.slice(-2) : [])];
    if (candidates.length === 0) return;
    const file = pick(this.random, candidates);
    const position = this.random.below(2) * this.random.below(file.bytes.length + 1);
    this.log.info(job, { path: file.path, lengthBytes: file.bytes.length, position });
    if (job === 'read')
      return this.read(file, position, file.bytes.length + 1 - position, pick(this.random, [1, 1, 1, 3]));
    if (job === 'move') return moveReplica(this, this.connect(), file);
    file.owner = this;
    try {
      await this.change(job, file, position);
    } finally {
      file.owner = undefined;
    }
  }

  private connect(): NamenodeConnector {
    const { world, network, process, random } = this;
    const operator = { config: world.configFor('client'), user: SIM_SUPERUSER, credentials: undefined, network };
    this.connector ??= new NamenodeConnector('sim', operator, process, random.fork('balancer'));
    return this.connector;
  }

  private async change(job: ChangingJob, file: LedgerFile, position: number): Promise<void> {
    const { dfs, random } = this;
    switch (job) {
      case 'append': {
        const syncBlocks = random.below(4) === 0;
        file.isSettled = false;
        return new FileWriter(this, file, await dfs.append(file.path, { syncBlocks })).write(syncBlocks);
      }
      case 'truncate':
        return this.truncate(file, position);
      case 'forge':
        return forgeReplica(this, file);
      case 'replicate':
        await this.setReplication(file);
        // The second change may come while the first is being carried out.
        if (random.below(2) === 0) return;
        await pause(this.process, random.below(POLL_MS));
        return this.setReplication(file);
      case 'recover':
        for (let polls = 0; polls < RECOVERY_POLLS && !(await this.settleIfClosed(file)); polls++) {
          if (polls % POLLS_PER_RECOVERY === 0) await dfs.recoverLease(file.path);
          await pause(this.process, POLL_MS);
        }
        return;
      case 'delete':
        // What was promised is checked first.
        if (!(await this.settleIfClosed(file)) && file.flushedBytes > 0 && !file.mayBeDamaged)
          return this.change('recover', file, 0);
        this.ledger.forget(file);
        return void (await dfs.delete(file.path, false));
      default:
        return unreachable(job);
    }
  }

  private async create(): Promise<void> {
    const { random } = this;
    const { plan } = this.world;
    const file = new LedgerFile(`${DIRECTORY}/f${this.world.count('files')}`, plan.isStriped && random.below(2) === 0);
    const syncBlocks = random.below(4) === 0;
    const layout = file.isStriped
      ? { ecPolicyName: SIM_EC_POLICY.name }
      : { replication: pick(random, plan.replications) };
    this.log.info('create', { path: file.path, syncBlocks, ...layout });
    const stream = await this.dfs.create(file.path, { syncBlocks, ...layout });
    file.lowestReplication = layout.replication ?? 1;
    file.owner = this;
    this.ledger.files.push(file);
    await new FileWriter(this, file, stream).write(syncBlocks);
    file.owner = undefined;
  }

  private async setReplication(file: LedgerFile): Promise<void> {
    const replication = this.world.plan.scenario === 'mixed' ? 1 + this.random.below(3) : 3;
    file.lowestReplication = Math.min(file.lowestReplication, replication);
    this.ledger.excuseLosses([file]);
    await this.dfs.setReplication(file.path, replication);
  }

  private async truncate(file: LedgerFile, lengthBytes: number): Promise<void> {
    if (this.world.plan.takesSnapshots && this.random.below(2) === 0) await takeSnapshot(this, file);
    // While the outcome is unknown, the call may still take effect at any time.
    this.ledger.forget(file);
    await this.dfs.truncate(file.path, lengthBytes);
    this.ledger.files.push(file);
    file.untruncated = file.bytes;
    file.bytes = file.bytes.subarray(0, lengthBytes);
    file.promiseAtMost(lengthBytes);
    file.isSettled = false;
    this.ledger.excuseLosses([file]);
  }
}
