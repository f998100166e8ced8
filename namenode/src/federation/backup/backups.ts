import type { Clock, Random } from '@rfs/base/env';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Group } from '../../consensus/replicator/index.js';
import type { PinnedStateProto } from '../../generated/backup.js';
import type { NameserviceMember } from '../../generated/mounts.js';
import type { StateMachine } from '../../namespace/index.js';
import { run, runAll, type Task, wait } from '../../runtime/index.js';
import type { Coordinator } from '../coordinator/index.js';
import {
  type FederationLinks,
  type GroupMethod,
  type GroupRequest,
  type GroupResponse,
  isUnreachable,
  type Leaders,
  NOT_LEADING,
  unreachableNameservice,
} from '../links/index.js';
import { answer, type BackupHandlers, type Participant } from '../participant.js';
import { BackupEncoder } from './format.js';
import { Pins } from './pins.js';
import type { StateReader } from './state-reader.js';

export interface BackupDeps {
  readonly machine: StateMachine;
  readonly group: Group;
  readonly clock: Clock;
  readonly random: Random;
  readonly links: FederationLinks;
  readonly leaders: Leaders;
  readonly rootName: string;
  readonly openReader: () => StateReader;
  readonly participant: () => Pick<Participant, 'call' | 'members'>;
  readonly coordinator: () => Coordinator | undefined;
}

/** Takes the next piece of a backup. It throws FailureError if nobody wants more. */
type WritePiece = (bytes: Uint8Array) => Task<void>;

/**
 * A namenode's part in backups (docs/explanation/decisions/namenodes/backup.md). A filesystem with one nameservice
 * takes the same path.
 */
export class Backups {
  private readonly deps: BackupDeps;
  private readonly pins: Pins;

  constructor(deps: BackupDeps) {
    this.deps = deps;
    this.pins = new Pins(deps.group, deps.clock, deps.openReader);
  }

  readonly handlers: BackupHandlers = {
    cutBackup: ({ backupId }, sink) =>
      run(this.cut(backupId), (parts) => answer(sink, isFailure(parts) ? parts : { parts })),
    pinBackup: ({ backupId }, sink) => {
      const member = this.self;
      if (member === undefined) sink.fail(NOT_LEADING);
      else this.pins.pin(backupId, (state) => answer(sink, isFailure(state) ? state : { member, state }));
    },
    backupPage: (request, sink) => this.pins.page(request, (page) => answer(sink, page)),
    endBackup: ({ backupId }, sink) => {
      this.pins.release(backupId);
      sink.reply({});
    },
  };

  /** Writes a backup of all nameservices. Any namenode can do it. After a refusal, the pieces so far are a truncated backup. */
  *take(isSecure: boolean, write: WritePiece): Task<void> {
    const { machine, clock, random } = this.deps;
    const backupId = random.uint32();
    const timeMs = clock.nowMs();
    const parts = yield* this.askRoot(backupId);
    try {
      const encoder = new BackupEncoder();
      const clusterId = machine.identity?.clusterId ?? '';
      yield* write(encoder.header({ clusterId, timeMs, isSecure, nameservices: parts.map(({ state }) => state) }));
      // The nameservices are read side by side, so that none of them keeps its state for long in vain.
      let cursors = parts.map((part, number) => ({ ...part, number, from: undefined as Uint8Array | undefined }));
      while (cursors.length > 0) {
        const pages = yield* runAll(cursors.map((cursor) => this.page(backupId, cursor, cursor.from)));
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
    this.pins.close();
  }

  private get self(): NameserviceMember | undefined {
    const { group, participant } = this.deps;
    const rpc = group.members.find(({ id }) => id === group.self)?.rpc;
    return participant().members.find((member) => member.rpc === rpc);
  }

  private *askRoot(backupId: number): Task<PinnedStateProto[]> {
    const { machine, leaders, participant, rootName } = this.deps;
    const root = machine.federation?.table.nameservices[ROOT_GROUP] ?? {
      name: rootName,
      members: participant().members,
    };
    const cut = yield* leaders.ask<GroupResponse<'cutBackup'>>(root, (member, done) =>
      this.call(member, 'cutBackup', { backupId }, done),
    );
    return fromNameservice(root.name, cut).parts;
  }

  private *cut(backupId: number): Task<PinnedStateProto[]> {
    const coordinator = orThrow(this.deps.coordinator() ?? NOT_LEADING);
    const pinned: PinnedStateProto[] = [];
    try {
      return yield* coordinator.cutBackup(function* (nameservice) {
        const part = yield* coordinator.groups.ask(nameservice, 'pinBackup', { backupId });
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
  ): Task<GroupResponse<'backupPage'>> {
    const page = yield* wait<GroupResponse<'backupPage'> | Failure>((done) =>
      this.call(member, 'backupPage', { backupId, index: state.index, from }, done),
    );
    return fromNameservice(state.name ?? this.deps.rootName, page);
  }

  /** A namenode that does not hear this releases its state when it has been idle for a while. */
  private release(backupId: number, parts: readonly PinnedStateProto[]): void {
    for (const { member } of parts) this.call(member, 'endBackup', { backupId }, () => undefined);
  }

  /** A single namenode may have no member port, so it does not call itself there. */
  private call<M extends GroupMethod>(
    member: NameserviceMember,
    method: M,
    request: GroupRequest<M>,
    done: (answer: GroupResponse<M> | Failure) => void,
  ): void {
    const { links, participant } = this.deps;
    if (member.rpc === this.self?.rpc) participant().call(method, request, { reply: done, fail: done });
    else links.call(member, method, request, done);
  }
}

function fromNameservice<Answer>(name: string, result: Answer | Failure): Answer {
  if (!isFailure(result)) return result;
  throw new FailureError(isUnreachable(result) ? unreachableNameservice(name, result) : result);
}
