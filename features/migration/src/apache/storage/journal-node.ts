import { type Address, formatAddress, isWildcardAddress } from '@rfs/base/address';
import { MAX_LONG } from '@rfs/base/bytes';
import type { Clock, Random } from '@rfs/base/env';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { HttpClient } from '@rfs/client/http';
import { ownNameservice } from '@rfs/client/namenodes';
import type { NamespaceInfoProto } from '@rfs/protocol/messages';
import {
  type Credentials,
  callAsync,
  type MessageOf,
  type Protocol,
  ReconnectingRpcClient,
  RpcClientIdentity,
  type RpcMethodSet,
} from '@rfs/protocol/rpc';
import { QJournalProtocolMethods } from '../../generated/journal.js';
import type { EditLogSegment } from '../edits/index.js';
import type { ApacheStorageLocations, QuorumJournal } from './directories.js';
import type { ApacheVersionFile } from './version-file.js';

/** The namenode in whose name journal nodes are called. */
export interface JournalCallerIdentity extends ApacheStorageLocations {
  readonly version: Omit<ApacheVersionFile, 'isFenced'>;
}

/** The dependencies for calling Apache's daemons. In a secure cluster, they accept only the namenode's principal. */
export interface ApacheEnv {
  readonly clock: Clock;
  readonly random: Random;
  readonly user: string;
  readonly credentials?: Credentials | undefined;
}

const CONNECT_TIMEOUT_MS = 10_000;
/** A journal node scans its last segment before it responds (dfs.qjournal.new-epoch.timeout.ms). */
const CALL_TIMEOUT_MS = 120_000;

/** How doUpgrade fails when no doPreUpgrade has preceded it (NNUpgradeUtil.doUpgrade). */
const NO_UPGRADE_BEGUN = /directory must (not )?exist for upgrade/;
/** How canRollBack fails when `previous` exists with another layout, as after a rolling upgrade. doRollback accepts that. */
const OTHER_LAYOUT = /Cannot rollback to storage version/;

export const QJOURNAL_PROTOCOL = {
  name: 'org.apache.hadoop.hdfs.qjournal.protocol.QJournalProtocol',
  version: 1,
  methods: QJournalProtocolMethods,
};

/** The epoch that fences a journal permanently, because a new writer needs a higher epoch than any before. */
export const PERMANENT_FENCE_EPOCH = MAX_LONG;

/** Makes one call on a connection of its own. */
export async function callOnNewConnection<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
  { clock, random, user, credentials }: ApacheEnv,
  address: Address,
  protocol: Protocol<Methods>,
  name: Name,
  request: MessageOf<Methods[Name]['request']>,
) {
  const timeouts = { connectTimeoutMs: CONNECT_TIMEOUT_MS, callTimeoutMs: CALL_TIMEOUT_MS };
  const identity = new RpcClientIdentity(random);
  const client = new ReconnectingRpcClient({ ...address, ...timeouts, user, credentials, protocol, identity, clock });
  return await callAsync(client, protocol, name, request).finally(() => client.close());
}

/** One of Apache's journal nodes. All methods throw StartRefused if it does not respond, or refuses. */
export class JournalNodeClient {
  readonly name: string;
  private readonly address: Address;
  private readonly storage: JournalCallerIdentity;
  private readonly env: ApacheEnv;
  private readonly journal: { jid: { identifier: string }; nameServiceId: string | undefined };

  constructor(address: Address, { id }: QuorumJournal, storage: JournalCallerIdentity, env: ApacheEnv) {
    this.name = formatAddress(address);
    this.address = address;
    this.storage = storage;
    this.env = env;
    this.journal = { jid: { identifier: id }, nameServiceId: ownNameservice(storage.config) };
  }

  /** The segments that have transactions from `txid` on. For one in progress, `endTxid` is the last that it has now. */
  async segmentsFrom(txid: number): Promise<(EditLogSegment & { readonly endTxid: number })[]> {
    const request = { ...this.journal, sinceTxId: txid, inProgressOk: true };
    const { manifest, httpPort, fromURL } = await this.call('getEditLogManifest', request);
    const origin = new URL(fromURL ?? `http://0.0.0.0:${httpPort}`);
    if (isWildcardAddress(origin.hostname)) origin.host = formatAddress({ ...this.address, port: Number(origin.port) });
    const { layoutVersion, namespaceId, cTime, clusterId } = this.storage.version;
    return manifest.logs
      .filter(({ startTxId, endTxId }) => endTxId >= startTxId)
      .map(({ startTxId, endTxId, isInProgress }) => {
        const url = new URL(`/getJournal?segmentTxId=${startTxId}`, origin);
        url.searchParams.set('jid', this.journal.jid.identifier);
        const name = url.href;
        url.searchParams.set('storageInfo', [layoutVersion, namespaceId, cTime, clusterId].join(':'));
        const lastTxid = isInProgress ? undefined : endTxId;
        return { name, firstTxid: startTxId, lastTxid, endTxid: endTxId, open: () => this.download(url) };
      });
  }

  async promisedEpoch(): Promise<number> {
    return (await this.call('getJournalState', this.journal)).lastPromisedEpoch;
  }

  async isFenced(): Promise<boolean> {
    return (await this.promisedEpoch()) === PERMANENT_FENCE_EPOCH;
  }

  /** Makes the journal node reject edits from writers with a lower epoch. */
  async promise(epoch: number): Promise<void> {
    if (epoch === PERMANENT_FENCE_EPOCH) return this.fence();
    await this.call('newEpoch', { ...this.journal, nsInfo: this.namespace(), epoch });
  }

  /** What a node that has promised `epoch` knows about a segment. Unlike the rest of a recovery, this changes no edits. */
  recoveryState(segmentTxId: number, epoch: number) {
    const { jid: journalId, nameServiceId } = this.journal;
    // IPC serial numbers must increase within an epoch, even across processes.
    const ipcSerialNumber = Math.floor(this.env.clock.nowMs());
    const reqInfo = { journalId, nameServiceId, epoch, ipcSerialNumber };
    return this.call('prepareRecovery', { reqInfo, segmentTxId });
  }

  /**
   * No call lowers an epoch, and Hadoop 2.8 to 3.1 refuse to format a journal that has files (HDFS-11112). So the fence
   * begins an upgrade, which keeps the present epoch in the directory `previous`.
   */
  private async fence(): Promise<void> {
    if (await this.isFenced()) return;
    await this.finishUpgrade();
    await this.call('doPreUpgrade', this.journal);
    await this.upgrade();
    await this.call('newEpoch', { ...this.journal, nsInfo: this.namespace(), epoch: PERMANENT_FENCE_EPOCH });
  }

  /** Restores the journal as it was before PERMANENT_FENCE_EPOCH, also if that promise or this method was interrupted. */
  async unfence(): Promise<void> {
    if (await this.isFenced()) {
      await this.call('doRollback', this.journal);
      // A journal node caches its epoch. Only another upgrade makes it read the restored one.
      await this.finishUpgrade();
      await this.call('doPreUpgrade', this.journal);
    }
    await this.finishUpgrade();
    if (await this.isFenced()) throw this.staysFencedError();
  }

  /** Throws what `unfence` would throw, unless that was interrupted before. Changes nothing. */
  async checkCanUnfence(): Promise<void> {
    if (!(await this.isFenced())) return;
    const storage = this.namespace().storageInfo;
    const request = {
      ...this.journal,
      storage,
      prevStorage: storage,
      targetLayoutVersion: this.storage.version.layoutVersion,
    };
    const { canRollBack } = await this.call('canRollBack', request).catch((error: Error) => {
      if (!OTHER_LAYOUT.test(error.message)) throw error;
      return { canRollBack: true };
    });
    if (!canRollBack) throw this.staysFencedError();
  }

  private staysFencedError(): StartRefused {
    return new StartRefused(
      `journal node ${this.name} stays fenced, because its directory "previous" was removed. Stop it, copy its file ` +
        'last-writer-epoch over last-promised-epoch, start it, and run this command again',
    );
  }

  /** Completes and finalizes an upgrade, if one has begun. */
  private async finishUpgrade(): Promise<void> {
    await this.upgrade().catch((error: Error) => {
      if (!NO_UPGRADE_BEGUN.test(error.message)) throw error;
    });
    await this.call('doFinalize', this.journal);
  }

  private async upgrade(): Promise<void> {
    await this.call('doUpgrade', { ...this.journal, sInfo: this.namespace().storageInfo });
  }

  private namespace(): NamespaceInfoProto {
    const { layoutVersion, namespaceId, clusterId, cTime, blockPoolId } = this.storage.version;
    const storageInfo = { layoutVersion: layoutVersion >>> 0, namespceID: namespaceId, clusterID: clusterId, cTime };
    return { buildVersion: '', unused: 0, blockPoolID: blockPoolId, storageInfo, softwareVersion: '' };
  }

  private async call<Name extends keyof typeof QJournalProtocolMethods>(
    name: Name,
    request: MessageOf<(typeof QJournalProtocolMethods)[Name]['request']>,
  ) {
    const response = await callOnNewConnection(this.env, this.address, QJOURNAL_PROTOCOL, name, request);
    if (isFailure(response)) throw new StartRefused(`journal node ${this.name}: ${response.message.split('\n')[0]}`);
    return response;
  }

  private async *download(url: URL): AsyncGenerator<Uint8Array> {
    const { user, credentials } = this.env;
    try {
      const { ok, status, body } = await new HttpClient({ config: this.storage.config, user, credentials }).fetch(url);
      if (ok && body !== null) return yield* body;
      await body?.cancel();
      throw new Error(`HTTP status ${status}`);
    } catch (error) {
      const { message } = ((error as Error).cause ?? error) as Error;
      throw new StartRefused(`${url} cannot be read: ${message}`);
    }
  }
}
