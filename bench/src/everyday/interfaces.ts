import { createReadStream, createWriteStream, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { forEachConcurrently } from '@rfs/base/collections';
import type { FileSystem } from 'rfs-hdfs-client';
import { type BenchmarkedS3Server, runProgram } from '../peers/index.js';

/** The places of one round. `stored` and `copied` are in the cluster, and begin with a bucket. */
export interface Trees {
  readonly source: string;
  readonly stored: string;
  readonly copied: string;
  readonly downloaded: string;
}

export const OPERATIONS = ['upload', 'list', 'sum', 'download', 'copy', 'chmod', 'delete'] as const;
export type Operation = (typeof OPERATIONS)[number];

/** How a user does each operation. `chmod` gives the copy {@link NEW_MODE}, and `delete` removes the copy. */
export type UserInterface = Partial<Record<Operation, (trees: Trees) => Promise<unknown>>>;

export const NEW_MODE = 0o750;
const MODE = NEW_MODE.toString(8);
/** The calls that a program with the Node.js client makes at the same time. */
const CONCURRENT_CALLS = 16;

/**
 * Hadoop's shell or that of rfs.
 * @param command the words before the subcommand
 * @param url what precedes each path of the cluster
 */
export function shell([program, ...words]: readonly [string, ...string[]], url = ''): UserInterface {
  const run = (...args: string[]): Promise<string> => runProgram(program, [...words, ...args]);
  return {
    upload: ({ source, stored }) => run('-put', source, url + stored),
    list: ({ stored }) => run('-ls', '-R', url + stored),
    sum: ({ stored }) => run('-du', '-s', url + stored),
    download: ({ stored, downloaded }) => run('-get', url + stored, downloaded),
    copy: ({ stored, copied }) => run('-cp', url + stored, url + copied),
    chmod: ({ copied }) => run('-chmod', '-R', MODE, url + copied),
    delete: ({ copied }) => run('-rm', '-r', '-skipTrash', url + copied),
  };
}

/** GNU's programs in a mount of the root directory. */
export function mount(root: string): UserInterface {
  return {
    upload: ({ source, stored }) => runProgram('cp', ['-r', source, root + stored]),
    list: ({ stored }) => runProgram('ls', ['-lR', root + stored]),
    sum: ({ stored }) => runProgram('du', ['-sb', root + stored]),
    download: ({ stored, downloaded }) => runProgram('cp', ['-r', root + stored, downloaded]),
    copy: ({ stored, copied }) => runProgram('cp', ['-r', root + stored, root + copied]),
    chmod: ({ copied }) => runProgram('chmod', ['-R', MODE, root + copied]),
    delete: ({ copied }) => runProgram('rm', ['-r', root + copied]),
  };
}

/** rclone with its defaults. S3 has no modes. */
export function s3(
  rclone: string,
  server: Pick<BenchmarkedS3Server, 'endpoint' | 'accessKey' | 'secretKey'>,
): UserInterface {
  const login = [`--s3-access-key-id=${server.accessKey}`, `--s3-secret-access-key=${server.secretKey}`];
  const flags = ['--config=', '--retries=1', '--s3-provider=Other', `--s3-endpoint=${server.endpoint}`, ...login];
  const run = (...args: string[]): Promise<string> => runProgram(rclone, [...flags, ...args]);
  return {
    upload: ({ source, stored }) => run('copy', source, `:s3:${stored}`),
    list: ({ stored }) => run('ls', `:s3:${stored}`),
    sum: ({ stored }) => run('size', `:s3:${stored}`),
    download: ({ stored, downloaded }) => run('copy', `:s3:${stored}`, downloaded),
    copy: ({ stored, copied }) => run('copy', `:s3:${stored}`, `:s3:${copied}`),
    delete: ({ copied }) => run('delete', `:s3:${copied}`),
  };
}

/** A running program. It loops over the files itself where the client has no call for a tree. */
export function nodeClient(fs: FileSystem): UserInterface {
  const below = (directory: string): Promise<string[]> => fs.readdir(directory, { recursive: true });
  const list = (directory: string) => fs.readdir(directory, { recursive: true, withFileTypes: true });
  return {
    upload: ({ source, stored }) =>
      forEachConcurrently(localFiles(source), CONCURRENT_CALLS, async (name) => {
        await fs.mkdir(dirname(join(stored, name)), { recursive: true });
        await pipeline(createReadStream(join(source, name)), fs.createWriteStream(join(stored, name)));
      }),
    list: ({ stored }) => list(stored),
    sum: ({ stored }) => fs.contentSummary(stored),
    download: async ({ stored, downloaded }) =>
      forEachConcurrently(filesAmong(await list(stored), stored), CONCURRENT_CALLS, async (name) => {
        mkdirSync(dirname(join(downloaded, name)), { recursive: true });
        await pipeline(fs.createReadStream(join(stored, name)), createWriteStream(join(downloaded, name)));
      }),
    copy: ({ stored, copied }) => fs.cp(stored, copied, { recursive: true }),
    chmod: async ({ copied }) =>
      forEachConcurrently(['', ...(await below(copied))], CONCURRENT_CALLS, (name) =>
        fs.chmod(join(copied, name), NEW_MODE),
      ),
    delete: ({ copied }) => fs.rm(copied, { recursive: true }),
  };
}

/** The relative paths of the files below a local directory. */
export function localFiles(directory: string): string[] {
  return filesAmong(readdirSync(directory, { recursive: true, withFileTypes: true }), directory);
}

function filesAmong(
  entries: readonly { name: string; parentPath: string; isFile(): boolean }[],
  root: string,
): string[] {
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)));
}
