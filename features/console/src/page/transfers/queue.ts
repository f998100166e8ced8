import { signal } from '@preact/signals';
import { textOf } from '../api/index.js';

export type TransferState = 'waiting' | 'running' | 'done' | 'exists' | 'failed' | 'stopped';

type Work = (transfer: Transfer) => Promise<void>;

/** One file on its way up, or an archive on its way down. */
export interface Transfer {
  readonly id: number;
  readonly name: string;
  /** Unknown sizes are 0. */
  readonly totalBytes: number;
  movedBytes: number;
  state: TransferState;
  failure: string | undefined;
  readonly stop: AbortController;
  /** Throws {@link AlreadyThere} when the reader has to decide. */
  readonly work: Work;
  /** Does it all the same, in place of what is there. */
  readonly replace?: Work;
}

/** What an upload would replace; nothing has been sent yet. */
export class AlreadyThere extends Error {}

/** More would only share the same line; one connection each must be left for the page itself. */
const AT_ONCE = 3;
const SHOW_EVERY_MS = 100;

const all: Transfer[] = [];
let lastId = 0;
let running = 0;
let next = 0;
let told = false;

/** Grows when there is something new to be seen of the transfers. */
const version = signal(0);

/** All transfers since the list was last emptied, in the order in which they were wished for. */
export function transfers(): readonly Transfer[] {
  version.value;
  return all;
}

/** Adds work, which begins when its turn comes. */
export function enqueue(request: Pick<Transfer, 'name' | 'totalBytes' | 'work' | 'replace'>): void {
  const fresh = { movedBytes: 0, state: 'waiting', failure: undefined, stop: new AbortController() } as const;
  all.push({ ...request, ...fresh, id: ++lastId });
  start();
  show();
}

/** Begins one anew that did not end well, with other work where that is given. */
export function again(transfer: Transfer, work = transfer.work): void {
  drop(transfer);
  enqueue({ ...transfer, work });
}

/** Takes one that has ended from the list. */
export function drop(transfer: Transfer): void {
  const index = all.indexOf(transfer);
  all.splice(index, 1);
  if (index < next) next--;
  show();
}

/** Stops what has not ended. */
export function stopAll(): void {
  for (const transfer of all) {
    if (transfer.state === 'waiting') transfer.state = 'stopped';
    transfer.stop.abort();
  }
  show();
}

/** Forgets all transfers; nothing is under way then. */
export function forget(): void {
  stopAll();
  all.length = 0;
  next = 0;
  show();
}

/** Says that a transfer has moved on. */
export function moved(transfer: Transfer, bytes: number): void {
  transfer.movedBytes = bytes;
  show();
}

function start(): void {
  while (running < AT_ONCE && next < all.length) {
    const transfer = all[next++] as Transfer;
    if (transfer.state === 'waiting') void run(transfer);
  }
}

async function run(transfer: Transfer): Promise<void> {
  running++;
  transfer.state = 'running';
  try {
    await transfer.work(transfer);
    transfer.state = 'done';
    transfer.movedBytes = transfer.totalBytes;
  } catch (error) {
    transfer.state = transfer.stop.signal.aborted ? 'stopped' : error instanceof AlreadyThere ? 'exists' : 'failed';
    transfer.failure = textOf(error);
  }
  running--;
  start();
  show();
}

function show(): void {
  if (told) return;
  told = true;
  setTimeout(() => {
    told = false;
    version.value++;
  }, SHOW_EVERY_MS);
}
