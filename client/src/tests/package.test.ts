import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Metafile } from 'esbuild';
import { renderApiReference } from './api-reference.fixture.js';
import { PACKAGE_DIRECTORY } from './target.fixture.js';

const REFERENCE = '../docs/reference/node-client.md';
const GUIDE = '../docs/use/node.md';
const HEAD = `# API of rfs-hdfs-client

This page is generated from the docstrings in \`client/src\`. [The guide](../use/node.md) has examples, and
the differences from \`node:fs\`.

`;
/** The sources of the reference, in its order. */
const API = [
  'connect',
  ...['file-system', 'files', 'file-options', 'file-handle', 'directories', 'links', 'attributes', 'stats'].map(
    (name) => `api/${name}`,
  ),
  ...['blocks', 'snapshots', 'events', 'errors'].map((name) => `api/${name}`),
  'testing/index',
];
const MAX_BUNDLE_BYTES = 1_500_000;

const read = (path: string): string => readFileSync(join(PACKAGE_DIRECTORY, path), 'utf8');
const filesIn = (directory: string): string[] =>
  readdirSync(join(PACKAGE_DIRECTORY, directory)).map((name) => `${directory}/${name}`);
const manifest = JSON.parse(read('package.json'));

test('the bundle is small, and has no code of daemons, DuckDB, the mover or the mirror', () => {
  const { outputs } = JSON.parse(read('dist/metafile.json')) as Metafile;
  const inputs = Object.values(outputs).flatMap((output) => Object.keys(output.inputs));
  const isAllowed = /^(client|common\/(base|protocol|client)|node_modules)\//;
  const isUnwanted = /\/dist\/(sql|moving|mirror|storage|log|metrics)\/|\/rpc\/server\/|duckdb|fastify|lmdb|pino|yargs/;
  const isInBundle = (input: string) => Object.values(outputs).some((output) => output.inputs[input]?.bytesInOutput);
  assert.deepEqual(
    inputs.filter(isInBundle).filter((input) => !isAllowed.test(input) || isUnwanted.test(input)),
    [],
  );
  assert.ok(Object.values(outputs).reduce((sum, { bytes }) => sum + bytes, 0) < MAX_BUNDLE_BYTES);
});

test('the optional dependencies are the packages that the bundle loads, and nothing runs at installation', () => {
  const code = filesIn('dist/bundle').map(read).join('\n');
  const loaded = code.matchAll(
    /(?:^import .* from |\b(?:nativePackageRequire\(\)|require|import)\()"(?!node:|\.)([^"]+)"/gm,
  );
  assert.deepEqual(new Set([...loaded].map(([, name]) => name)), new Set(Object.keys(manifest.optionalDependencies)));
  assert.deepEqual([manifest.dependencies, manifest.scripts], [undefined, undefined]);
});

test('the published declarations import only each other and Node.js', () => {
  const files = ['index', 'api/index', ...API].map((name) => `dist/${name}.d.ts`);
  for (const file of files) {
    assert.ok(file.startsWith('dist/api/') || manifest.files.includes(file), `${file} is not published`);
    for (const [, imported] of read(file).matchAll(/(?:from |import\()['"](?!node:)([^'"]+)\.js|@rfs/g)) {
      assert.ok(files.includes(join(file, '..', `${imported}.d.ts`)), `${file} imports ${imported ?? '@rfs'}`);
    }
  }
});

test('the reference is up to date with the docstrings', () => {
  const page = HEAD + renderApiReference(API.map((name) => read(`src/${name}.ts`)));
  if (process.env.UPDATE === '1') writeFileSync(join(PACKAGE_DIRECTORY, REFERENCE), page);
  assert.equal(read(REFERENCE), page, 'run this test again with UPDATE=1 and commit the page');
});

test('the code in the guide and the README is that of the examples, which run as tests', () => {
  const examples = new Set(filesIn('src/examples').map(read));
  const codeOf = (page: string) => [...read(page).matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code as string);
  assert.deepEqual(new Set(codeOf(GUIDE)), examples);
  assert.deepEqual(
    codeOf('README.md').filter((code) => !examples.has(code)),
    [],
  );
});
