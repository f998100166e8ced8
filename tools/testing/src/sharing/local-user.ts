// A process that makes the system calls which its parent requests, as the local user in its argument.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';

process.setgid?.(process.argv[2] as string);
process.setuid?.(process.argv[2] as string);

/** Contents are ASCII. */
const CALLS = {
  open: (path: string, flags: string) => fs.openSync(path, flags),
  /** From the current position, by default to the end of the file. */
  read(descriptor: number, sizeBytes?: number): string {
    if (sizeBytes === undefined) return fs.readFileSync(descriptor, 'latin1');
    const bytes = Buffer.alloc(sizeBytes);
    return bytes.toString('latin1', 0, fs.readSync(descriptor, bytes));
  },
  write: (descriptor: number, text: string, position?: number) => fs.writeSync(descriptor, text, position),
  fsync: (descriptor: number) => fs.fsyncSync(descriptor),
  close: (descriptor: number) => fs.closeSync(descriptor),
  touch: (path: string) => void spawnSync('touch', ['-c', path]),
};

export type LocalUserSyscalls = typeof CALLS;

process.on('message', ([name, ...args]: [keyof LocalUserSyscalls, ...never[]]) => {
  try {
    process.send?.({ result: (CALLS[name] as (...args: never[]) => unknown)(...args) });
  } catch (error) {
    const { errno, code } = error as NodeJS.ErrnoException;
    process.send?.({ errno, code });
  }
});
