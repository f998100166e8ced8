import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { FileSystem, WriteFlag } from 'rfs-hdfs-client';
import { KNOWN_NODE_FS_DIFFERENCES, type ObservedTestStep } from './differences.fixture.js';
import {
  captureResultOrError,
  createTestDirectory,
  dumpDirectoryTree,
  localFileSystem,
  runTestCase,
} from './node-fs.suite.js';
import { type ClusterUnderTest, PACKAGE_DIRECTORY } from './target.fixture.js';

/** DIFFERENTIAL_PROGRAMS=N runs more. */
const PROGRAMS = Number(process.env.DIFFERENTIAL_PROGRAMS ?? 8);
const STEPS = 25;

/** The arguments of a step. Each method uses some of them. */
const ARGUMENTS = {
  path: fc.constantFrom<string>('a', 'a', 'b', 'd', 'd/a', 'd/d', 'd/d/a', 'a/b'),
  other: fc.constantFrom<string>('a', 'b', 'd', 'd/a', 'd/d', 'b/a'),
  data: fc.string({ maxLength: 20 }),
  flag: fc.constantFrom('w', 'w', 'w', 'a', 'a', 'wx', 'ax', 'r+', 'w+') as fc.Arbitrary<WriteFlag>,
  // The owner keeps all rights, because the cluster's superuser has them anyway.
  mode: fc.constantFrom(0o700, 0o750, 0o777),
  count: fc.nat(12),
  yes: fc.boolean(),
  also: fc.boolean(),
};
type Arguments = {
  [Name in keyof typeof ARGUMENTS]: (typeof ARGUMENTS)[Name] extends fc.Arbitrary<infer T> ? T : never;
};

/** `path` and `other` are absolute here. */
const METHODS: Readonly<Record<string, (fs: FileSystem, given: Arguments, root: string) => Promise<unknown>>> = {
  writeFile: (fs, { path, data, flag, mode, yes }) => fs.writeFile(path, data, yes ? { flag, mode } : { flag }),
  createWriteStream: (fs, { path, data, flag }) => pipeline([data, data], fs.createWriteStream(path, { flags: flag })),
  async open(fs, { path, data, flag, mode }) {
    const handle = await fs.open(path, flag, mode);
    try {
      const results = [await handle.write(data), await handle.write(Buffer.from(data)), await handle.stat()] as const;
      return [results[0], results[1], results[2].size, results[2].mode];
    } finally {
      await handle.close();
    }
  },
  async read(fs, { path, count }) {
    const handle = await fs.open(path);
    try {
      return [
        await handle.read(Buffer.alloc(count + 1)),
        await handle.read(Buffer.alloc(4), 1, 3, count),
        await handle.readFile('utf8'),
      ];
    } finally {
      await handle.close();
    }
  },
  readFile: (fs, { path, yes }) => (yes ? fs.readFile(path, 'utf8') : fs.readFile(path)),
  createReadStream: (fs, { path, count }) => text(fs.createReadStream(path, { start: count, end: count + 5 })),
  truncate: (fs, { path, count }) => fs.truncate(path, count),
  copyFile: (fs, { path, other, yes }) => fs.copyFile(path, other, yes ? fs.constants.COPYFILE_EXCL : 0),
  cp: (fs, { path, other, yes, also }) => fs.cp(path, other, { recursive: true, force: yes, errorOnExist: also }),
  mkdir: async (fs, { path, mode, yes }, root) => (await fs.mkdir(path, { recursive: yes, mode }))?.slice(root.length),
  readdir: async (fs, { path, yes }) => (await fs.readdir(path, { recursive: yes })).sort(),
  rename: (fs, { path, other }) => fs.rename(path, other),
  rm: (fs, { path, yes, also }) => fs.rm(path, { recursive: yes, force: also }),
  rmdir: (fs, { path }) => fs.rmdir(path),
  unlink: (fs, { path }) => fs.unlink(path),
  chmod: (fs, { path, mode }) => fs.chmod(path, mode),
  utimes: (fs, { path, count }) =>
    fs.utimes(path, count + 1, count + 2).then(async () => (await fs.stat(path)).mtimeMs),
  stat: (fs, { path }) => fs.stat(path).then((stats) => [stats.mode, stats.isFile() && stats.size]),
  access: (fs, { path }) => fs.access(path, fs.constants.R_OK),
  realpath: async (fs, { path }) => (await fs.realpath(path)).endsWith(path),
  readlink: (fs, { path }) => fs.readlink(path),
};
const WRITING = ['writeFile', 'createWriteStream', 'open'];
const TWO_PATHS = ['copyFile', 'cp', 'rename'];

const step = fc.record({ method: fc.constantFrom(...Object.keys(METHODS), ...WRITING, 'mkdir'), ...ARGUMENTS });
type Step = Arguments & { method: string };

/** Runs a step on both file systems. Throws if the results differ in a way that the guide does not allow. */
async function compare(fs: FileSystem, [remoteRoot, localRoot]: readonly [string, string], given: Step): Promise<void> {
  const { method } = given;
  const under = (root: string) => ({ ...given, path: `${root}/${given.path}`, other: `${root}/${given.other}` });
  const { path, other, flag, count } = under(localRoot);
  const statOf = (file: string) => localFileSystem.stat(file).catch(() => undefined);
  const before = await statOf(path);
  const parents = (TWO_PATHS.includes(method) ? [path, other] : [path]).flatMap((each) => [
    dirname(each),
    dirname(dirname(each)),
  ]);
  const ours = await captureResultOrError(METHODS[method]!(fs, under(remoteRoot), remoteRoot));
  const observed: ObservedTestStep = {
    method,
    flag: WRITING.includes(method) ? flag : '',
    written: WRITING.includes(method) ? path : method === 'copyFile' ? other : undefined,
    code: ours.code,
    isBelowFile: (await Promise.all(parents.map(statOf))).some((stats) => stats?.isFile()),
    isDirectory: before?.isDirectory() === true,
    lengthens: method === 'truncate' && before?.isFile() === true && count > before.size,
  };
  const differences = Object.values(KNOWN_NODE_FS_DIFFERENCES);
  if (differences.some(({ refuses }) => refuses?.(observed))) return;
  for (const { prepare } of differences) await prepare?.(observed);
  const theirs = await captureResultOrError(METHODS[method]!(localFileSystem, under(localRoot), localRoot));
  if (differences.some(({ allowsCode }) => theirs.code !== undefined && allowsCode?.(observed, theirs.code))) return;
  assert.deepEqual(
    ours,
    theirs,
    `${JSON.stringify(given)} gave ${JSON.stringify(ours)} instead of ${JSON.stringify(theirs)}`,
  );
}

/** Random programs on the cluster and on a local directory, and the differences that they may show. */
export function differentialTests({ fs }: ClusterUnderTest): void {
  test('random operation sequences give the same results and trees with the client as with node:fs', async () => {
    const property = fc.property(fc.array(step, { minLength: STEPS, maxLength: STEPS }), async (program) => {
      const roots = [await createTestDirectory(fs), await createTestDirectory(localFileSystem)] as const;
      try {
        for (const each of program) {
          await compare(fs, roots, each);
          assert.deepEqual(
            await dumpDirectoryTree(fs, roots[0]),
            await dumpDirectoryTree(localFileSystem, roots[1]),
            `after ${JSON.stringify(each)}`,
          );
        }
      } finally {
        await Promise.all([fs.rm(roots[0], { recursive: true }), localFileSystem.rm(roots[1], { recursive: true })]);
      }
    });
    await fc.assert(property, { numRuns: PROGRAMS, endOnFailure: true });
  });

  test("the allowed differences are the rows of the guide's table", () => {
    const [, section = ''] = readFileSync(join(PACKAGE_DIRECTORY, '../docs/use/node.md'), 'utf8').split(
      '## Differences from node:fs',
    );
    const [, ...rows] = [...section.matchAll(/^\| (.*?) \|/gm)].map(([, subject]) => subject);
    assert.deepEqual(rows, Object.keys(KNOWN_NODE_FS_DIFFERENCES));
  });

  for (const [subject, { example }] of Object.entries(KNOWN_NODE_FS_DIFFERENCES)) {
    test(`the documented difference from node:fs exists: ${subject}`, async () => {
      assert.notDeepEqual(await runTestCase(example, fs), await runTestCase(example, localFileSystem));
    });
  }
}
