import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** The classes that the `hdfs` script starts. */
const TOOL_CLASSES: Readonly<Record<string, string>> = {
  dfsadmin: 'org.apache.hadoop.hdfs.tools.DFSAdmin',
  haadmin: 'org.apache.hadoop.hdfs.tools.DFSHAAdmin',
  fsck: 'org.apache.hadoop.hdfs.tools.DFSck',
  getconf: 'org.apache.hadoop.hdfs.tools.GetConf',
};

export const TOOL_NAMES = Object.keys(TOOL_CLASSES);

/** What a command has printed and returned. */
export interface Outcome {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Hadoop's tools in one JVM (clients/hadoop/SharedShell.java), which ends with `close` or with this process. */
export class HadoopTools {
  private readonly files: readonly [out: string, err: string];
  private readonly jvm;
  private readonly responses: AsyncIterator<string>;

  /** @param command starts SharedShell, without its arguments */
  constructor([program, ...args]: readonly string[], directory: string) {
    this.files = [join(directory, 'out'), join(directory, 'err')];
    this.jvm = spawn(program!, [...args, ...this.files], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.responses = createInterface(this.jvm.stdout)[Symbol.asyncIterator]();
  }

  /** Runs `hdfs --config CONF WORD...` as `user`. Only one command may run at a time. */
  async run([tool = '', ...args]: readonly string[], conf: string, user: string): Promise<Outcome> {
    this.jvm.stdin.write([TOOL_CLASSES[tool], conf, user, args.length, ...args, ''].join('\0'));
    const { value, done } = await this.responses.next();
    if (done) throw new Error(`The JVM has exited during: ${tool} ${args.join(' ')}`);
    return { code: Number(value), out: readFileSync(this.files[0], 'utf8'), err: readFileSync(this.files[1], 'utf8') };
  }

  close(): void {
    this.jvm.stdin.end();
  }
}
