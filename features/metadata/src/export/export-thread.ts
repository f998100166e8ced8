import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { assert } from '@rfs/base/assert';
import { isFailure } from '@rfs/base/failure';
import { lowerThreadPriority } from '@rfs/base/system';
import type { ReplicaLocations } from '@rfs/namenode/blocks';
import { openView } from '@rfs/namenode/store';
import { ExportJob, factsOf, WRITERS } from './job.js';
import type { FromThread, MergeStart, ThreadStart, ToThread } from './messages.js';
import { mergeParts } from './formats/merge.js';

/** Receives messages, and lets the export wait for them. */
class Inbox {
  private readonly port: MessagePort;
  private allowed = 0;
  private places: ReplicaLocations | undefined;
  private bytes: Uint8Array | null | undefined;
  private stopped = false;
  private wake: () => void = () => undefined;

  constructor(port: MessagePort) {
    this.port = port;
    port.on('message', (message: ToThread) => this.receive(message));
  }

  /** Whether nobody wants the export any more. It works while the thread is too busy for events. */
  readonly isStopped = (): boolean => {
    for (let next = receiveMessageOnPort(this.port); next !== undefined; next = receiveMessageOnPort(this.port)) {
      this.receive(next.message as ToThread);
    }
    return this.stopped;
  };

  post(message: FromThread, moved: ArrayBuffer[] = []): void {
    this.port.postMessage(message, moved);
  }

  /** Waits until one more chunk may be sent. Returns false when nobody wants it. */
  async awaitCredit(): Promise<boolean> {
    while (this.allowed === 0 && !this.stopped) await this.next();
    this.allowed--;
    return !this.stopped;
  }

  /** Asks where the replicas of blocks are. Undefined when nobody wants the export any more. */
  async ask(blocks: Float64Array): Promise<ReplicaLocations | undefined> {
    this.places = undefined;
    this.post({ asks: blocks }, [blocks.buffer as ArrayBuffer]);
    while (this.places === undefined && !this.stopped) await this.next();
    return this.places;
  }

  /** The bytes of a part. Only one part is read at a time. */
  async *read(part: number): AsyncGenerator<Uint8Array, void> {
    for (;;) {
      this.post({ reads: part });
      while (this.bytes === undefined) await this.next();
      const { bytes } = this;
      this.bytes = undefined;
      if (bytes === null) return;
      yield bytes;
    }
  }

  close(): void {
    this.port.close();
  }

  private receive(message: ToThread): void {
    if ('more' in message) this.allowed++;
    else if ('places' in message) this.places = message.places;
    else if ('bytes' in message) this.bytes = message.bytes;
    else this.stopped = true;
    this.wake();
  }

  private next(): Promise<void> {
    return new Promise((resolve) => {
      this.wake = resolve;
    });
  }
}

async function run({ location, request }: ThreadStart, inbox: Inbox): Promise<void> {
  const view = openView(location);
  if (view === undefined) {
    const message = 'This namenode has just received a new state; try again';
    inbox.post({ refused: { code: 'RetriableException', message } });
    return;
  }
  try {
    const job = ExportJob.begin(view, request, ({ request, resource, allowed, verdict }) => {
      if (!allowed) inbox.post({ denial: { request, resource, allowed, verdict } });
    });
    if (isFailure(job)) {
      inbox.post({ refused: { code: job.code, message: job.message } });
      return;
    }
    inbox.post({ state: job.state });
    while (job.read(inbox.isStopped)) {
      if (inbox.isStopped()) return;
      const { asks } = job;
      const places = asks === undefined ? undefined : await inbox.ask(asks);
      if (asks !== undefined && places === undefined) return;
      const piece = job.take(places);
      if (!(await inbox.awaitCredit())) return;
      inbox.post({ piece }, [piece.buffer as ArrayBuffer]);
    }
    const piece = job.end();
    inbox.post({ piece }, [piece.buffer as ArrayBuffer]);
    inbox.post({ rows: job.rows });
  } finally {
    view.close();
  }
}

/** A merge has no store open, so it is stopped from outside. */
async function merge({ partCount, request, state }: MergeStart, inbox: Inbox): Promise<void> {
  const parts = Array.from({ length: partCount }, (_, part) => inbox.read(part));
  const pieces = mergeParts(
    parts,
    request.columns,
    (columns) => new WRITERS[request.format](columns),
    factsOf(request, state),
  );
  let next = await pieces.next();
  for (; !next.done; next = await pieces.next()) {
    await inbox.awaitCredit();
    inbox.post({ piece: next.value }, [next.value.buffer as ArrayBuffer]);
  }
  inbox.post({ rows: next.value });
}

assert(parentPort !== null, 'the thread of an export that is not a thread');
lowerThreadPriority();
const inbox = new Inbox(parentPort);
const start = workerData as ThreadStart | MergeStart;
await ('partCount' in start ? merge(start, inbox) : run(start, inbox)).finally(() => inbox.close());
