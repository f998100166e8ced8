import type { Clock, Timer } from '@rfs/base/env';
import { CommandKind, type FileStatus, type NamespaceLimits, type StateMachine } from '../../namespace/index.js';
import type { Proposer } from '../../runtime/index.js';

/** Reads are collected for this long before their access times become one command. */
const COLLECT_MS = 1000;
/** The maximum number of files in one command. If more were read, the others wait until they are read again. */
const MAX_FILES = 10_000;

/** Sends the ids of the files read on this node to the leader, on a best-effort basis. */
export type SendAccessTimes = (inodeIds: number[]) => void;

/** True if reading the file now changes its access time. */
export function isAccessTimeDue(file: FileStatus, { accessTimePrecisionMs }: NamespaceLimits, clock: Clock): boolean {
  return accessTimePrecisionMs !== 0 && clock.nowMs() > file.atimeMs + accessTimePrecisionMs;
}

/**
 * The access times of files that are read. They change at most once per precision (dfs.namenode.accesstime.precision),
 * and reads never wait for them. Due access times are collected, and then proposed together or sent to the leader. They
 * are lost if the node stops before that.
 */
export class AccessTimeUpdater {
  private readonly due = new Set<number>();
  private readonly machine: StateMachine;
  private readonly proposer: Proposer;
  private readonly clock: Clock;
  private readonly sendToLeader: SendAccessTimes;
  private timer: Timer | null = null;

  constructor(machine: StateMachine, proposer: Proposer, clock: Clock, sendToLeader: SendAccessTimes) {
    this.machine = machine;
    this.proposer = proposer;
    this.clock = clock;
    this.sendToLeader = sendToLeader;
  }

  /** Records that the file was read just now. */
  touch(file: FileStatus): void {
    if (isAccessTimeDue(file, this.machine.limits, this.clock)) this.collect(file.id);
  }

  /** Records files that were read on another namenode or thread, and whose access times are due. */
  addRemote(inodeIds: readonly number[]): void {
    for (const id of inodeIds) this.collect(id);
  }

  close(): void {
    this.timer?.cancel();
    this.timer = null;
    this.due.clear();
  }

  private collect(inodeId: number): void {
    if (this.due.size >= MAX_FILES) return;
    this.due.add(inodeId);
    this.timer ??= this.clock.setTimer(COLLECT_MS, () => this.propose());
  }

  private propose(): void {
    this.timer = null;
    const inodeIds = [...this.due];
    this.due.clear();
    if (!this.proposer.leading) {
      this.sendToLeader(inodeIds);
      return;
    }
    this.proposer.proposeInternal(CommandKind.TOUCH_ACCESS_TIMES, { inodeIds }, DROPPABLE);
  }
}

/** No caller waits for access times, and they may be lost. */
const DROPPABLE = { applied: (): void => undefined, refused: (): void => undefined };
