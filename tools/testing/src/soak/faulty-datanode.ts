import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { RFS_PROGRAM_PATH, until } from '../cluster/index.js';

/** How a disk treats every call: it hangs, it fails calls that need space, or it works. */
export type DiskFaultMode = 'hangs' | 'full' | 'works';

const LETTERS: Readonly<Record<DiskFaultMode, string>> = { hangs: 'h', full: 'f', works: '-' };
const DISKS = ['a', 'b'];
/** A start takes about a second, but much longer on a machine with many other processes. */
const TIMEOUT_MS = 300_000;

/** The running datanodes. They are killed when this process ends. */
const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/**
 * A datanode with two disks that can be made to fail with the library from `tools/testing/clients/disks/faulty_disk.c`.
 */
export class FaultyDatanode {
  readonly name: string;
  private readonly words: readonly string[];
  private readonly environment: Readonly<Record<string, string>>;
  private readonly states: string;
  private readonly log: string;
  private child: ChildProcess | null = null;
  private ended: Promise<unknown> = Promise.resolve();

  /** @param words settings and the configuration of the cluster */
  constructor(name: string, library: string, work: string, words: readonly string[]) {
    this.name = name;
    this.states = join(work, `${name}.disks`);
    writeFileSync(this.states, '--------');
    const directories = DISKS.map((disk) => join(work, name, disk));
    // The log is on one of the disks that may hang, as on a real machine.
    this.log = join(directories[0]!, 'logs', 'datanode.log');
    mkdirSync(dirname(this.log), { recursive: true });
    const ports = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, '127.0.0.1:0']);
    this.words = ['datanode', '--data-dir', directories.join(','), '--log-file', this.log, ...ports, ...words];
    this.environment = {
      LD_PRELOAD: library,
      FAULTY_DISKS: [this.states, ...directories].join(':'),
      // The library can delay only system calls. libuv must not use io_uring, which bypasses them.
      UV_USE_IO_URING: '0',
    };
  }

  get pid(): number {
    return this.child?.pid as number;
  }

  /** Starts the datanode; resolves when it serves. */
  async start(): Promise<void> {
    const from = statSync(this.log, { throwIfNoEntry: false })?.size ?? 0;
    const env = { ...process.env, ...this.environment };
    const child = spawn(process.execPath, [RFS_PROGRAM_PATH, ...this.words], {
      stdio: ['ignore', 'inherit', 'inherit'],
      env,
    });
    this.child = child;
    running.add(child);
    this.ended = once(child, 'exit').then(() => running.delete(child));
    await until(`${this.name} serves`, () => this.hasLogged('datanode serves', from), TIMEOUT_MS);
  }

  private hasLogged(text: string, from: number): boolean {
    return existsSync(this.log) && readFileSync(this.log).includes(text, from);
  }

  /** Ends the datanode with a signal. Returns false when it had already ended. */
  async end(signal: NodeJS.Signals): Promise<boolean> {
    const ran = this.child?.kill(signal) === true && this.child.exitCode === null;
    await this.ended;
    return ran;
  }

  signal(signal: NodeJS.Signals): void {
    this.child?.kill(signal);
  }

  setDisk(disk: number, state: DiskFaultMode): void {
    const file = openSync(this.states, 'r+');
    writeSync(file, LETTERS[state], disk);
    closeSync(file);
  }
}
