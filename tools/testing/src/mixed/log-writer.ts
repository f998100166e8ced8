import type { Random } from '@rfs/base/env';
import { assertSameBytes, pick, WORKLOAD_ROOT, WorkloadCheckError } from './model.js';
import type { HadoopClient } from './protocols.js';
import { errorFirstLine, type MixedWorkloadContext } from './run.js';

const MAX_FLUSHES = 40;
/** A stream that loses its lease flushes at most this often while the recovery starts. */
const MAX_FENCED_FLUSHES = 20;

/** How a stream ends: by a close, by the death of its writer, or by a lease recovery while it still writes. */
const ENDINGS = ['close', 'close', 'abort', 'fence'] as const;

/**
 * Writes a log with Hadoop's client, as HBase does: a stream stays open across faults, flushes small records, and is read
 * meanwhile. Then the log may be truncated, and the next stream appends to it.
 */
export class LogWriter {
  private readonly run: MixedWorkloadContext;
  private readonly random: Random;
  private readonly hadoop: HadoopClient;
  private readonly path: string;
  /** The log is a prefix of these bytes, of at least `flushedBytes`. */
  private written: Buffer = Buffer.alloc(0);
  private flushedBytes = 0;

  constructor(run: MixedWorkloadContext, random: Random, hadoop: HadoopClient, name: string) {
    this.run = run;
    this.random = random;
    this.hadoop = hadoop;
    this.path = `${WORKLOAD_ROOT}/logs/${name}`;
  }

  /** Writes until `shouldContinue` returns false, and then adds the closed log to the model. Throws only a WorkloadCheckError. */
  async work(shouldContinue: () => boolean): Promise<void> {
    const { run, random, path } = this;
    await run.eventually(async () => {
      await (await run.dfs.create(path, { overwrite: true, replication: 3 })).close();
      return undefined;
    });
    while (shouldContinue()) {
      if (this.flushedBytes > 0 && random.below(2) === 0) await this.truncate();
      try {
        await this.stream(shouldContinue);
      } catch (error) {
        if (error instanceof WorkloadCheckError) throw error;
        run.note('log stream failed', `${path}: ${errorFirstLine(error)}`);
      }
      await this.hadoop('abort', path);
      await run.recoverLease(path);
      this.written = this.checked('a read after the end of a stream', await run.read(path));
      this.flushedBytes = this.written.length;
    }
    run.model.files.set(path, this.written);
  }

  private async stream(shouldContinue: () => boolean): Promise<void> {
    const { run, random, hadoop, path } = this;
    await hadoop('open', path);
    for (let left = random.below(MAX_FLUSHES); left > 0 && shouldContinue(); left--) {
      await this.send(pick(random, ['hflush', 'hflush', 'hsync']));
      if (random.below(8) === 0) await this.readWhileOpen();
      await run.pause(random.below(600));
    }
    // A recovery waits for a heartbeat, which would prolong the round.
    const ending = shouldContinue() ? pick(random, ENDINGS) : 'close';
    run.note(`log stream ends by ${ending}`, `${path}, ${this.flushedBytes} bytes`);
    await this.send(ending === 'close' ? 'close' : 'buffer');
    if (ending !== 'fence') return;
    await run.dfs.recoverLease(path);
    for (let left = MAX_FENCED_FLUSHES; left > 0; left--) {
      await this.send('hflush');
      await run.pause(random.below(200));
    }
  }

  /** Writes a record, and then does `verb`. Its bytes are random, so they differ from any that a truncate has removed. */
  private async send(verb: 'buffer' | 'hflush' | 'hsync' | 'close'): Promise<void> {
    const { random } = this;
    const record = Buffer.from(random.bytes(1 + random.below(random.below(8) === 0 ? 70_000 : 1500)));
    this.written = Buffer.concat([this.written, record]);
    await this.hadoop(verb, this.path, record);
    if (verb !== 'buffer') this.flushedBytes = this.written.length;
  }

  private async readWhileOpen(): Promise<void> {
    const { run, path } = this;
    const got = await (this.random.below(2) === 0 ? run.read(path) : run.retrying(() => this.hadoop('read', path)));
    this.checked('a read during a stream', got);
    run.note('read of an open log', `${path}, ${got.length} bytes`);
  }

  private async truncate(): Promise<void> {
    const { run, path } = this;
    this.flushedBytes = Math.max(0, this.flushedBytes - 1 - this.random.below(3000));
    this.written = this.written.subarray(0, this.flushedBytes);
    // Repeating a truncate does no harm, and it returns true once the file has the length.
    await run.eventually(async () =>
      (await run.dfs.truncate(path, this.flushedBytes)) ? undefined : `${path} is still being truncated`,
    );
    run.note('log truncated', `${path} to ${this.flushedBytes}`);
  }

  private checked(how: string, got: Buffer): Buffer {
    assertSameBytes(how, this.path, got, this.written.subarray(0, Math.max(this.flushedBytes, got.length)));
    return got;
  }
}
