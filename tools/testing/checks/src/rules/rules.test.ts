import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSourceFile } from '../source/index.js';
import {
  type Finding,
  findBannedCalls,
  findConstantJmxGauges,
  findDevelopmentLeftovers,
  findImportCycles,
  findLayerViolations,
  findSpreadArguments,
  findSpreadDependencies,
  findUnusedConfigOptions,
  formatFinding,
  type Project,
} from './index.js';

const packages = new Map([
  ['@rfs/base', 'common/base'],
  ['@rfs/protocol', 'common/protocol'],
  ['@rfs/client', 'common/client'],
  ['@rfs/namenode', 'namenode'],
  ['@rfs/datanode', 'datanode'],
]);

function project(sources: Readonly<Record<string, string>>): Project {
  return { files: Object.entries(sources).map(([path, text]) => createSourceFile(path, text)), packages };
}

function offenders(findings: readonly Finding[]): string[] {
  return findings.map(({ where }) => where);
}

test('a message names the rule, the place and what to use instead', () => {
  const findings = findBannedCalls(project({ 'datanode/src/store/a.ts': '\nconst at = Date.now();\n' }));
  assert.deepEqual(findings.map(formatFinding), [
    'banned-calls: datanode/src/store/a.ts:2 calls Date.now (clock); take a Clock (@rfs/base/env) in the constructor',
  ]);
});

test('layers: a package may import only the layers below it', () => {
  const findings = findLayerViolations(
    project({
      'namenode/src/clients/a.ts': "import { x } from '@rfs/datanode/store';",
      'common/base/src/ids/a.ts': "export { x } from '@rfs/protocol/rpc';",
      'datanode/src/transfer/a.ts': "import { x } from '@rfs/client/streams';",
      'common/client/src/streams/a.ts': "const x = await import('@rfs/namenode/clients');",
    }),
  );
  assert.deepEqual(offenders(findings), [
    'namenode/src/clients/a.ts:1',
    'common/base/src/ids/a.ts:1',
    'common/client/src/streams/a.ts:1',
  ]);
});

test('layers: a pure directory may import only data types; its tests may import anything', () => {
  const findings = findLayerViolations(
    project({
      'namenode/src/consensus/raft/a.ts':
        "import { x } from '@rfs/base/bytes';\nimport type { y } from '@rfs/base/log';",
      'namenode/src/namespace/a.ts': "import { readFileSync } from 'node:fs';",
      'namenode/src/blocks/a.test.ts': "import { x } from '@rfs/base/log';\nimport { test } from 'node:test';",
    }),
  );
  assert.deepEqual(offenders(findings), ['namenode/src/consensus/raft/a.ts:2', 'namenode/src/namespace/a.ts:1']);
});

test('layers: another directory is imported through its index, and only if the table allows it', () => {
  const findings = findLayerViolations(
    project({
      'namenode/src/node/a.ts':
        "import { x } from '../consensus/raft/index.js';\nimport { y } from '../consensus/raft/log.js';",
      'namenode/src/consensus/raft/a.ts': "import { x } from '../journal/index.js';\nimport { y } from './log.js';",
    }),
  );
  assert.deepEqual(offenders(findings), ['namenode/src/node/a.ts:2', 'namenode/src/consensus/raft/a.ts:1']);
});

test('layers: no import runs upwards inside the namespace', () => {
  const findings = findLayerViolations(
    project({
      'namenode/src/namespace/tree/a.ts':
        "import { x } from '../rows/b.js';\nimport type { y } from '../ops/c.js';\nimport { z } from '../index.js';",
      'namenode/src/namespace/state-machine.ts': "import { y } from './ops/c.js';",
    }),
  );
  assert.deepEqual(offenders(findings), ['namenode/src/namespace/tree/a.ts:2', 'namenode/src/namespace/tree/a.ts:3']);
});

test('layers: a library is imported only where it is wrapped', () => {
  const findings = findLayerViolations(
    project({
      'namenode/src/store/lmdb.ts': "import { open } from 'lmdb';",
      'namenode/src/clients/a.ts': "import { open } from 'lmdb';",
    }),
  );
  assert.deepEqual(offenders(findings), ['namenode/src/clients/a.ts:1']);
});

test('banned calls are found in code, not in comments, strings, templates or regular expressions', () => {
  const text = [
    '// Date.now() in a comment',
    "const a = 'Date.now()';",
    `const b = \`Date.now() \${Date.now()} Math.random()\`;`,
    'const c = /Date.now/.test(a) ? b / 2 : Math.random() / 3;',
    '/* setTimeout( */ clock.setTimer(5, () => setTimeout(go));',
  ].join('\n');
  assert.deepEqual(offenders(findBannedCalls(project({ 'datanode/src/store/a.ts': text }))), [
    'datanode/src/store/a.ts:3',
    'datanode/src/store/a.ts:5',
    'datanode/src/store/a.ts:4',
  ]);
});

test('banned calls: a seam for sockets may not open connections around the connection layer', () => {
  const findings = findBannedCalls(
    project({
      'common/protocol/src/http/a.ts':
        "import { connect } from 'node:net';\nimport { Socket } from 'node:net';\nnet.connect(1);\nawait fetch(url);",
      'common/base/src/network/a.ts': "import { connect } from 'node:net';",
    }),
  );
  assert.deepEqual(
    offenders(findings).sort(),
    [1, 3, 4].map((line) => `common/protocol/src/http/a.ts:${line}`),
  );
});

test('banned calls: importing a module counts, importing its types does not, and a test must not sleep', () => {
  const findings = findBannedCalls(
    project({
      'namenode/src/clients/a.ts': "import { connect } from 'node:net';",
      'namenode/src/clients/b.ts': "import type { Socket } from 'node:net';",
      'namenode/src/clients/a.test.ts': "import { connect } from 'node:net';\nawait setTimeout(500);",
      'namenode/src/consensus/raft/a.ts': 'export async function tick() {}',
    }),
  );
  assert.deepEqual(offenders(findings), [
    'namenode/src/clients/a.ts:1',
    'namenode/src/clients/a.test.ts:2',
    'namenode/src/consensus/raft/a.ts:1',
  ]);
});

test('leftovers', () => {
  const note = ['TO', 'DO'].join('');
  const findings = findDevelopmentLeftovers(
    project({
      'datanode/src/store/a.ts': `// ${note}: later\nconst a = 'test.only';\n`,
      'datanode/src/store/a.test.ts': `${'test'}.${'only'}('x', () => {});`,
    }),
  );
  assert.deepEqual(offenders(findings), ['datanode/src/store/a.ts:1', 'datanode/src/store/a.test.ts:1']);
});

test('promises in the layers that the simulator runs', () => {
  const code = 'async function a() {}';
  const findings = findBannedCalls(project({ 'namenode/src/federation/a.ts': code, 'namenode/src/node/a.ts': code }));
  assert.deepEqual(offenders(findings), ['namenode/src/federation/a.ts:1']);
});

test('dependencies that are passed on as a whole', () => {
  const code = 'a({ ...deps, b });\na({ ...deps.facts() });\na({ ...this.deps });';
  const findings = findSpreadDependencies(project({ 'datanode/src/store/a.ts': code }));
  assert.deepEqual(offenders(findings), ['datanode/src/store/a.ts:1', 'datanode/src/store/a.ts:3']);
});

test('import cycles, also those of types', () => {
  const findings = findImportCycles(
    project({
      'datanode/src/store/a.ts': "import { b } from './b.js';",
      'datanode/src/store/b.ts': "import { c } from './c.js';\nimport type { D } from './d.js';",
      'datanode/src/store/c.ts': "import type { A } from './a.js';",
      'datanode/src/store/d.ts': '',
    }),
  );
  assert.deepEqual(offenders(findings), ['datanode/src/store/a.ts:1']);
  assert.match(findings[0]?.what ?? '', /a\.ts -> .*b\.ts -> .*c\.ts -> .*a\.ts/);
});

test('options: each declared option must be read by its name, or by its key in the default of another', () => {
  const findings = findUnusedConfigOptions(
    project({
      'common/base/src/config/options/client.ts': [
        'export const clientOptions = {',
        "  used: defineOption({ key: 'a.used', type: text() }),",
        '  idle: defineOption({',
        "    key: 'a.idle',",
        '  }),',
        "  base: defineOptionalOption({ key: 'a.base', type: text() }),",
        // biome-ignore lint/suspicious/noTemplateCurlyInString: Hadoop's own syntax
        "  derived: defineOption({ key: 'a.derived', default: '${a.base}/x' }),",
        '};',
      ].join('\n'),
      'common/base/src/config/rules.ts': 'options.idle;',
      'common/client/src/streams/a.test.ts': 'options.idle;',
      'common/client/src/streams/a.ts': 'config.get(clientOptions.used); const { derived } = config.getAll(o);',
    }),
  );
  assert.deepEqual(offenders(findings), ['common/base/src/config/options/client.ts:3']);
});

test('a list may be spread into an array or an object, but not into arguments', () => {
  const lines = ['Math.max(0,\n...all);', 'all.push({ ...one }, [...all]);', 'all.push(...more);', "all.push('...');"];
  const findings = findSpreadArguments(project({ 'namenode/src/a.ts': lines.join('\n') }));
  assert.deepEqual(offenders(findings), ['namenode/src/a.ts:1', 'namenode/src/a.ts:4']);
});

test('a JMX attribute may be measured, but not a constant', () => {
  const lines = [
    'A: { Used: used ?? 0,',
    'CallQueueLength: 0,',
    'AvgTime: javaDouble(0),',
    'Finalized: true,',
    'Max: MAX }',
  ];
  const findings = findConstantJmxGauges(project({ 'datanode/src/endpoints/beans.ts': lines.join('\n') }));
  assert.deepEqual(
    offenders(findings),
    [2, 3, 4, 5].map((line) => `datanode/src/endpoints/beans.ts:${line}`),
  );
});

test('the text of an error is not compared', () => {
  const lines = [
    'refusal.message === NOT_HERE.message;',
    'message.startsWith(NO_LEADER);',
    'REFUSED.test(error.failure.message);',
    'message !== this.lastWarning;',
  ];
  const findings = findBannedCalls(project({ 'namenode/src/node/a.ts': lines.join('\n') }));
  assert.deepEqual(offenders(findings), [
    'namenode/src/node/a.ts:1',
    'namenode/src/node/a.ts:2',
    'namenode/src/node/a.ts:3',
  ]);
});
