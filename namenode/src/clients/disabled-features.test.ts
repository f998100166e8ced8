import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { TestNamenodeGroup } from '../node/group.fixture.js';

/** One question of apache/switched-off.json. Its record.mjs explains the fields. */
interface Step {
  readonly made?: boolean;
  readonly user: string;
  readonly method: ClientMethod;
  readonly request: unknown;
  readonly answer?: { readonly reply?: unknown; readonly refusal?: string };
}

const file = new URL('../../apache/switched-off.json', import.meta.url);
const steps = JSON.parse(readFileSync(file, 'utf8')) as readonly Step[];

test('calls for features that are switched off get the same responses as from Apache HDFS 3.4.1', () => {
  const node = new TestNamenodeGroup().node(1);
  const differing: unknown[] = [];
  for (const { made, user, method, request, answer } of steps) {
    const { response, refusal } = node.call(method, withBytes(request) as RequestOf<typeof method>, { user });
    if (made) continue;
    const found = refusal === undefined ? { reply: response } : { refusal: `${refusal.code}: ${refusal.message}` };
    // The recorded Apache cluster had one datanode.
    const text = JSON.stringify(found).replace('is only 0.', 'is only 1.');
    if (text !== JSON.stringify(answer)) differing.push({ method, user, request, expected: answer, found });
  }
  assert.deepEqual(differing, []);
});

function withBytes(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withBytes);
  if (value === null || typeof value !== 'object') return value;
  if ('hex' in value) return Buffer.from(String(value.hex), 'hex');
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withBytes(inner)]));
}
