import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import type { CallContext } from '@rfs/protocol/service';
import { BlockManagerHarness } from '../../blocks/cluster.fixture.js';
import { testCallerOf } from '../../namespace/harness.fixture.js';
import { getFileInfo } from '../../namespace/index.js';
import { createEcHarness, writeTestFile } from '../../namespace/ops/erasure-coding/striped.fixture.js';
import { type EcConversionDeps, ecConversionCalls } from './conversion.js';

/** The response to the check before a conversion, with two datanodes. Those that are not in `own` are Apache's. */
function check(own: readonly number[], needsLayoutChecks: boolean): string {
  const harness = createEcHarness();
  writeTestFile(harness, '/f', []);
  const { machine } = harness;
  const cluster = new BlockManagerHarness();
  for (const i of own) cluster.guarding.add(i);
  const deps: Partial<EcConversionDeps> = {
    machine,
    blocks: cluster.start(2).blocks,
    clock: new VirtualClock(),
    checkStartup: () => undefined,
  };
  const { id: fileId } = getFileInfo(machine.tree, testCallerOf('root'), '/f') as { id: number };
  const responses: string[] = [];
  ecConversionCalls.rfsSwapBlocks.handler(
    deps as EcConversionDeps,
    { fileId, needsLayoutChecks },
    {} as CallContext,
    testCallerOf('root'),
    {
      reply: () => void responses.push('accepted'),
      fail: ({ message }) => void responses.push(message),
    },
  );
  return responses.join();
}

test('an erasure coding conversion that relies on checks by the datanodes is refused while an Apache datanode exists', () => {
  assert.match(check([0], true), /the datanode 10.0.0.1:9866 is Apache's/);
  assert.deepEqual([check([0, 1], true), check([0], false)], ['accepted', 'accepted']);
});
