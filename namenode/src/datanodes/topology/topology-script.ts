import type { Logger } from '@rfs/base/log';
import { type ChildThreadOrProcess, startProcess } from '@rfs/base/threads';
import type { RackLookup } from './rack-resolver.js';
import type { ScriptProcessMethods } from './script-process.js';

const PROGRAM = new URL('./script-process.js', import.meta.url);

/** The operator's script. It gets addresses as arguments and prints the same number of racks (ScriptBasedMapping). */
export class TopologyScript {
  private readonly script: string;
  private readonly timeoutMs: number;
  private readonly logger: Logger;
  private child: ChildThreadOrProcess<ScriptProcessMethods> | undefined;
  private isClosed = false;

  /** Starts the process that runs the script at once, while the namenode is still small. */
  constructor(script: string, timeoutMs: number, logger: Logger) {
    this.script = script;
    this.timeoutMs = timeoutMs;
    this.logger = logger;
    this.start();
  }

  readonly lookup: RackLookup = (addresses, done) => void this.run(addresses).then(done);

  /** Later lookups fail. */
  close(): void {
    this.isClosed = true;
    this.child?.close();
  }

  private start(): ChildThreadOrProcess<ScriptProcessMethods> {
    const child = startProcess<ScriptProcessMethods>(PROGRAM, {});
    this.child = child;
    void child.exited.then(() => (this.child = undefined));
    return child;
  }

  private async run(addresses: readonly string[]): Promise<string[] | undefined> {
    const { script, logger } = this;
    if (this.isClosed) return undefined;
    try {
      const output = await (this.child ?? this.start()).channel.call('run', script, addresses, this.timeoutMs);
      const racks = output.split(/\s+/).filter((rack) => rack !== '');
      if (racks.length === addresses.length) return racks;
      const counts = { requested: addresses.length, printed: racks.length };
      logger.warn('the topology script printed the wrong number of racks', { script, ...counts });
    } catch (error) {
      logger.warn('the topology script failed', { script, error });
    }
    return undefined;
  }
}
