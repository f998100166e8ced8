import { once } from 'node:events';
import { dirname } from 'node:path';
import { type FsTestCase, localFileSystem } from './node-fs.suite.js';

/** A step of a random program, after the client has run it. */
export interface ObservedTestStep {
  /** The first word of the step's text. */
  readonly method: string;
  /** Its flag, or the empty string. */
  readonly flag: string;
  /** The local path that the step opens for writing, if any. */
  readonly written: string | undefined;
  /** The code of the client's error. */
  readonly code: string | undefined;
  /** A path of the step lies below a file. */
  readonly isBelowFile: boolean;
  /** Its first path is a directory. */
  readonly isDirectory: boolean;
  /** The step is a `truncate` to more bytes than the file has. */
  readonly lengthens: boolean;
}

/** An allowed difference from `node:fs`. Those without a method are outside of what the random programs do. */
interface Difference {
  /** Its outcome must differ, so that a difference that is gone leaves the guide. */
  readonly example: FsTestCase;
  /** True if the client must have refused the step. `node:fs` then skips it, so the refusal must have changed nothing. */
  refuses?(step: ObservedTestStep): boolean;
  /** Does on the local disk what the client does in addition. */
  prepare?(step: ObservedTestStep): Promise<unknown>;
  /** True if the client's error may stand for this one of `node:fs`. */
  allowsCode?(step: ObservedTestStep, localCode: string): boolean;
}

/** The rows of the guide's table, by their first column. */
export const KNOWN_NODE_FS_DIFFERENCES: Readonly<Record<string, Difference>> = {
  'flags with `+`': {
    example: (fs, at) => fs.writeFile(at('file'), 'x', { flag: 'r+' as never }),
    refuses: ({ flag, code }) => flag.includes('+') && code === 'ENOTSUP',
  },
  'a write at another position than the end': {
    example: async (fs, at) => {
      const handle = await fs.open(at('file'), 'w');
      await handle.write('x', 5).finally(() => handle.close());
    },
  },
  'a `truncate` that lengthens a file': {
    example: (fs, at) => fs.truncate(at('file'), 100),
    refuses: ({ lengthens, code }) => lengthens && code === 'EINVAL',
  },
  'a second writer of a file': {
    example: async (fs, at) => {
      const handle = await fs.open(at('file'), 'a');
      await fs.appendFile(at('file'), '!').finally(() => handle.close());
    },
  },
  'writing into a missing directory': {
    example: (fs, at) => fs.writeFile(at('none/new'), ''),
    prepare: async ({ written, code }) => written && code === undefined && makeDirectory(dirname(written)),
  },
  'overwriting a file': {
    example: async (fs, at) => {
      const { ino } = await fs.stat(at('file'));
      await fs.writeFile(at('file'), 'x');
      return (await fs.stat(at('file'))).ino === ino;
    },
  },
  'a file that changes while it is read': {
    example: async (fs, at) => {
      const handle = await fs.open(at('file'));
      await fs.appendFile(at('file'), '!');
      return handle.readFile('utf8').finally(() => handle.close());
    },
  },
  '`stat` of a file that is being written': {
    example: async (fs, at) => {
      const handle = await fs.open(at('file'), 'a');
      await handle.write('!');
      return (await fs.stat(at('file')).finally(() => handle.close())).size;
    },
  },
  paths: { example: (fs, at) => fs.readFile(at('none/../file')) },
  'a path below a file': {
    example: (fs, at) => fs.unlink(at('file/below')),
    allowsCode: ({ isBelowFile, method, code = method === 'rm' ? 'ENOENT' : undefined }, localCode) =>
      isBelowFile && [code, localCode].every((each) => each === 'ENOENT' || each === 'ENOTDIR'),
  },
  '`copyFile` of a directory': {
    example: (fs, at) => fs.copyFile(at('empty'), at('file')),
    refuses: ({ method, isDirectory, code }) => method === 'copyFile' && isDirectory && code === 'EISDIR',
  },
  links: { example: (fs, at) => fs.link(at('file'), at('new')) },
  'owners and groups': { example: async (fs, at) => 'owner' in (await fs.stat(at('file'))) },
  'the setuid and setgid bits': { example: (fs, at) => fs.chmod(at('empty'), 0o2755) },
  'fields of `Stats` that HDFS lacks': { example: async (fs, at) => (await fs.stat(at('file'))).dev === 0 },
  'error codes of `rm` and `cp`': {
    example: (fs, at) => fs.rm(at('empty')),
    allowsCode: ({ method, code }, localCode) =>
      /^(rm|cp)$/.test(method) && code === (PLAIN_CODES[localCode] ?? localCode.replace(/^ERR_FS_(CP_)?/, '')),
  },
  streams: {
    example: async (fs, at) => {
      const stream = fs.createReadStream(at('file')).resume();
      await once(stream, 'close');
      return 'bytesRead' in stream;
    },
  },
  'other methods and options': {
    example: async (fs, at) => typeof (await fs.stat(at('file'), { bigint: true } as never)).size,
  },
};

const PLAIN_CODES: Readonly<Record<string, string>> = {
  ERR_FS_CP_DIR_TO_NON_DIR: 'ENOTDIR',
  ERR_FS_CP_NON_DIR_TO_DIR: 'EISDIR',
};

/** Makes a local directory and its parents, with the mode of the nearest one that exists. Returns that mode. */
async function makeDirectory(path: string): Promise<number> {
  const found = await localFileSystem.stat(path).catch(() => undefined);
  if (found !== undefined) return found.mode & 0o777;
  const mode = await makeDirectory(dirname(path));
  await localFileSystem.mkdir(path);
  await localFileSystem.chmod(path, mode);
  return mode;
}
