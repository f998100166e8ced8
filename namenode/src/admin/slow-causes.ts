import type { SlowOperation, StepName } from '@rfs/base/slow-operations';

/** A slow operation, with the name of the namenode or ip:port of the datanode that has recorded it. */
export interface DaemonSlowOperation extends SlowOperation {
  readonly daemon: string;
}

/** What has delayed some operations. */
export interface SlowCause {
  readonly daemon: string;
  readonly step: StepName;
  /** One sentence about the longest delay. */
  readonly text: string;
  readonly operations: number;
  /** The sum of their delays. */
  readonly slowMs: number;
}

/** An operation is the cause of another's wait only if its own delay is at least this fraction of that wait. */
const MIN_EXPLAINED_FRACTION = 1 / 4;
/** The difference between the clocks of two daemons that is tolerated. */
const CLOCK_SKEW_MS = 1000;

/** The volume is unknown if a replica could not be opened. */
const diskOf = ({ daemon, volume }: DaemonSlowOperation) => (volume === undefined ? daemon : `${daemon}:${volume}`);

const SUBJECTS: Record<StepName, (operation: DaemonSlowOperation) => string> = {
  client: ({ daemon }) => `the wait for a client of ${daemon}`,
  diskQueue: (each) => `the queue of the disk on ${diskOf(each)}`,
  disk: (each) => `the disk on ${diskOf(each)}`,
  sync: (each) => `the sync ${each.operation === 'journalWrite' ? 'of the journal ' : ''}on ${diskOf(each)}`,
  nextDatanode: ({ daemon, peer }) => `the link from ${daemon} to ${peer}, or a pause of ${peer},`,
  bandwidthLimit: ({ daemon }) => `the wait for the bandwidth limit of ${daemon}`,
  mainThread: ({ daemon }) => `the wait for the main thread of ${daemon}`,
  fairQueue: ({ daemon }) => `the wait in the call queue of ${daemon}`,
  readIndex: ({ daemon }) => `the wait of ${daemon} to catch up with the leader`,
  leader: ({ daemon }) => `the wait of ${daemon} for the active namenode`,
  journalQuorum: ({ daemon }) => `the wait of ${daemon} for a majority of the journals`,
  datanodes: ({ daemon }) => `the wait of ${daemon} for datanodes`,
  handler: ({ daemon, operation }) => `the handler of ${operation} on ${daemon}`,
};

/** The key under which an operation is found by those that may have waited for it. */
function keyOf({ operation, daemon, block, user, client, path }: DaemonSlowOperation): string {
  if (operation === 'journalWrite') return operation;
  return block === undefined ? `${operation} ${user} ${client} ${path}` : `${operation} ${daemon} ${block}`;
}

/** The key of the operations that this one has waited for; undefined if its cause is local. */
function awaitedKeyOf(operation: DaemonSlowOperation): string | undefined {
  const { step, peer, block } = operation;
  if (step === 'nextDatanode') return `writeBlock ${peer} ${block}`;
  if (step === 'leader' && block === undefined) return keyOf(operation);
  return step === 'journalQuorum' || step === 'readIndex' ? 'journalWrite' : undefined;
}

function explains(cause: DaemonSlowOperation, waiter: DaemonSlowOperation): boolean {
  return (
    // The leader is another namenode, and forwards no call.
    (waiter.step !== 'leader' || (cause.daemon !== waiter.daemon && cause.step !== 'leader')) &&
    cause.slowMs >= waiter.slowMs * MIN_EXPLAINED_FRACTION &&
    cause.startMs <= waiter.startMs + waiter.tookMs + CLOCK_SKEW_MS &&
    waiter.startMs <= cause.startMs + cause.tookMs + CLOCK_SKEW_MS
  );
}

/**
 * Follows each selected operation to its cause: along a pipeline, from a follower to the leader, and from a call to a
 * journal.
 * @param all the records of all daemons
 * @returns the causes and the operations, both with the longest delay first. An operation is omitted if a selected one
 * has waited for it, so that a pipeline counts once
 */
export function findSlowCauses(
  all: readonly DaemonSlowOperation[],
  isSelected: (operation: DaemonSlowOperation) => boolean,
): { causes: SlowCause[]; operations: (DaemonSlowOperation & { readonly cause: string })[] } {
  const sorted = [...all].sort((a, b) => b.slowMs - a.slowMs);
  const byKey = new Map<string | undefined, DaemonSlowOperation[]>();
  for (const each of sorted) if (!byKey.get(keyOf(each))?.push(each)) byKey.set(keyOf(each), [each]);
  const chainOf = (chain: DaemonSlowOperation[]): DaemonSlowOperation[] => {
    const last = chain.at(-1)!;
    const next = byKey.get(awaitedKeyOf(last))?.find((each) => explains(each, last) && !chain.includes(each));
    return next === undefined ? chain : chainOf([...chain, next]);
  };
  const chains = sorted
    .filter((each) => each.isBelowThreshold !== true && isSelected(each))
    .map((each) => chainOf([each]));
  const awaited = new Set(chains.flatMap((chain) => chain.slice(1)));
  const causes = new Map<string, SlowCause>();
  const operations = chains
    .filter(([first]) => !awaited.has(first!))
    .map((chain) => {
      const [first, root] = [chain[0]!, chain.at(-1)!];
      const subject = SUBJECTS[root.step](root);
      const cause = `${subject} took ${(root.slowMs / 1000).toFixed(1)} s`;
      const sum = causes.get(subject) ?? {
        daemon: root.daemon,
        step: root.step,
        text: cause,
        operations: 0,
        slowMs: 0,
      };
      causes.set(subject, { ...sum, operations: sum.operations + 1, slowMs: sum.slowMs + first.slowMs });
      return { ...first, cause };
    });
  return { causes: [...causes.values()].sort((a, b) => b.slowMs - a.slowMs), operations };
}
