import { callbackify } from 'node:util';
import { HdfsError } from '../api/index.js';

/** The methods that take a callback in `node:fs`, and have the same results there. */
const WITH_CALLBACK =
  `access appendFile chmod chown copyFile cp link lstat mkdir mkdtemp opendir readdir readFile readlink
  realpath rename rm rmdir stat statfs symlink truncate unlink utimes writeFile`.split(/\s+/);
/**
 * Glob libraries fall back to `node:fs` for methods that an `fs` lacks. Without these, they would search the local
 * disk.
 */
const SYNCHRONOUS = ['lstat', 'readdir', 'readlink', 'realpath', 'stat'];

type Method = (...args: unknown[]) => Promise<unknown>;

/** The calls, for libraries that were written for `node:fs`: a method that gets a callback calls it instead of returning a promise. */
export function withCallbacks<T extends object>(calls: T): T {
  const both = WITH_CALLBACK.map((name) => {
    const method = (calls as Record<string, Method>)[name]!;
    const calling = callbackify(method) as (...args: unknown[]) => void;
    return [
      name,
      (...args: unknown[]) => Reflect.apply(typeof args.at(-1) === 'function' ? calling : method, undefined, args),
    ];
  });
  const refused = SYNCHRONOUS.map((syscall) => [
    `${syscall}Sync`,
    (path: string) => {
      throw new HdfsError('HDFS has no synchronous calls', { code: 'ENOTSUP', syscall, path });
    },
  ]);
  return { ...calls, ...Object.fromEntries([...both, ...refused]) };
}
