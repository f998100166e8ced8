import type { Clock, Random } from '@rfs/base/env';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { RaftGroup } from '../../consensus/replicator/index.js';
import type { PinnedStateProto } from '../../generated/backup.js';
import type { NameserviceMember } from '../../generated/mounts.js';
import type { StateMachine } from '../../namespace/index.js';
import { runAllTasks, runTask, type Task, waitForCallback } from '../../runtime/index.js';
import type { FederationCoordinator } from '../coordinator/index.js';
import {
  type FederationLinks,
  type FederationRpcMethod,
  type FederationRpcRequest,
  type FederationRpcResponse,
  isLeaderUnreachable,
  type NameserviceLeaderCache,
  NOT_LEADER_REFUSAL,
  unreachableNameserviceRefusal,
} from '../links/index.js';
import { type BackupHandlers, type FederationParticipant, sendResultOrFailure } from '../participant.js';
import { BackupEncoder } from './format.js';
import { PinnedBackupStates } from './pinned-states.js';
import type { BackupStateReader } from './state-reader.js';

export interface BackupDeps {
  readonly machine: StateMachine;
  readonly group: RaftGroup;
  readonly clock: Clock;
  readonly random: Random;
  readonly links: FederationLinks;
  readonly leaders: NameserviceLeaderCache;
  readonly rootName: string;
  readonly openReader: () => BackupStateReader;
  readonly participant: () => Pick<FederationParticipant, 'call' | 'members'>;
  readonly coordinator: () => FederationCoordinator | undefined;
}

/** Writes the next chunk of a backup. Throws FailureError if the receiver has gone away. */
type WritePiece = (bytes: Uint8Array) => Task<void>;

/**
 * A namenode's role in backups (docs/contributing/features.md#backup-and-restore). A filesystem with a single nameservice
 * uses the same code.
 */
export class BackupService {
  private readonly deps: BackupDeps;
  private readonly pinnedStates: PinnedBackupStates;

  constructor(deps: BackupDeps) {
    this.deps = deps;
    this.pinnedStates = new PinnedBackupStates(deps.group, deps.clock, deps.openReader);
  }

  readonly handlers: BackupHandlers = {
    cutBackup: ({ backupId }, sink) =>
      runTask(this.cut(backupId), (parts) => sendResultOrFailure(sink, isFailure(parts) ? parts : { parts })),
    pinBackup: ({ backupId }, sink) => {
      const member = this.self;
      if (member === undefined) sink.fail(NOT_LEADER_REFUSAL);
      else
        this.pinnedStates.pin(backupId, (state) =>
          sendResultOrFailure(sink, isFailure(state) ? state : { member, state }),
        );
    },
    backupPage: (request, sink) => this.pinnedStates.page(request, (page) => sendResultOrFailure(sink, page)),
    endBackup: ({ backupId }, sink) => {
      this.pinnedStates.release(backupId);
      sink.reply({});
    },
  };

  /**
   * Writes a backup of all nameservices. Runs on any namenode. After a failure, the chunks written so far form a
   * truncated backup.
   */
  *take(isSecure: boolean, write: WritePiece): Task<void> {
    const { machine, clock, random } = this.deps;
    const backupId = random.uint32();
    const timeMs = clock.nowMs();
    const parts = yield* this.requestRoot(backupId);
    try {
      const encoder = new BackupEncoder();
      const clusterId = machine.identity?.clusterId ?? '';
      yield* write(encoder.header({ clusterId, timeMs, isSecure, nameservices: parts.map(({ state }) => state) }));
      // Read the nameservices in parallel, so that none keeps its state pinned longer than necessary.
      let cursors = parts.map((part, number) => ({ ...part, number, from: undefined as Uint8Array | undefined }));
      while (cursors.length > 0) {
        const pages = yield* runAllTasks(cursors.map((cursor) => this.page(backupId, cursor, cursor.from)));
        for (const [at, cursor] of cursors.entries()) {
          cursor.from = pages[at]!.next;
          yield* write(encoder.rows(cursor.number, pages[at]!.rows));
        }
        cursors = cursors.filter(({ from }) => from !== undefined);
      }
      yield* write(encoder.end());
    } finally {
      this.release(backupId, parts);
    }
  }

  close(): void {
    this.pinnedStates.close();
  }

  private get self(): NameserviceMember | undefined {
    const { group, participant } = this.deps;
    const rpc = group.members.find(({ id }) => id === group.self)?.rpc;
    return participant().members.find((member) => member.rpc === rpc);
  }

  private *requestRoot(backupId: number): Task<PinnedStateProto[]> {
    const { machine, leaders, participant, rootName } = this.deps;
    const root = machine.federation?.table.nameservices[ROOT_GROUP] ?? {
      name: rootName,
      members: participant().members,
    };
    const cut = yield* leaders.request<FederationRpcResponse<'cutBackup'>>(root, (member, done) =>
      this.call(member, 'cutBackup', { backupId }, done),
    );
    return fromNameservice(root.name, cut).parts;
  }

  private *cut(backupId: number): Task<PinnedStateProto[]> {
    const coordinator = orThrow(this.deps.coordinator() ?? NOT_LEADER_REFUSAL);
    const pinned: PinnedStateProto[] = [];
    try {
      return yield* coordinator.cutBackup(function* (nameservice) {
        const part = yield* coordinator.groups.request(nameservice, 'pinBackup', { backupId });
        pinned.push(part);
        return part;
      });
    } catch (error) {
      this.release(backupId, pinned);
      throw error;
    }
  }

  private *page(
    backupId: number,
    { member, state }: PinnedStateProto,
    from: Uint8Array | undefined,
  ): Task<FederationRpcResponse<'backupPage'>> {
    const page = yield* waitForCallback<FederationRpcResponse<'backupPage'> | Failure>((done) =>
      this.call(member, 'backupPage', { backupId, index: state.index, from }, done),
    );
    return fromNameservice(state.name ?? this.deps.rootName, page);
  }

  /** Releases the pinned states. A namenode that misses this request releases its state after an idle timeout. */
  private release(backupId: number, parts: readonly PinnedStateProto[]): void {
    for (const { member } of parts) this.call(member, 'endBackup', { backupId }, () => undefined);
  }

  /**
   * Calls a namenode. Calls to this namenode bypass the network, because a standalone namenode may have no member port.
   */
  private call<M extends FederationRpcMethod>(
    member: NameserviceMember,
    method: M,
    request: FederationRpcRequest<M>,
    done: (response: FederationRpcResponse<M> | Failure) => void,
  ): void {
    const { links, participant } = this.deps;
    if (member.rpc === this.self?.rpc) participant().call(method, request, { reply: done, fail: done });
    else links.call(member, method, request, done);
  }
}

function fromNameservice<Reply>(name: string, result: Reply | Failure): Reply {
  if (!isFailure(result)) return result;
  throw new FailureError(isLeaderUnreachable(result) ? unreachableNameserviceRefusal(name, result) : result);
}
