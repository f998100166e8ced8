import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withEcPolicyName } from '@rfs/protocol/erasure-coding';
import { convertFileEcPolicy } from './ec-conversion.js';
import type { NamenodeConnector } from './namenode-connector.js';
import type { WalkedFile } from './walk-files.js';

const policy = withEcPolicyName({ id: 64, codec: 'rs', dataUnits: 3, parityUnits: 2, cellSizeBytes: 1024 });

/** Converts a replicated file to RS-3-2, up to its first change. Each letter is the rack of a replica or a datanode. */
function begin(replicas: string, datanodes: string, ignoreRacks = false): Promise<void> {
  const onRacks = (racks: string) => [...racks].map((location) => ({ location }));
  const connector = {
    files: {
      blockLocations: async () => ({ fileLength: 1, blocks: [{ locs: onRacks(replicas) }] }),
      mkdirs: () => Promise.reject(new Error('it has begun')),
    },
    reports: async () => onRacks(datanodes).map((datanodeInfo) => ({ datanodeInfo })),
  } as unknown as NamenodeConnector;
  const conversion = { policy, replication: 3, ignoreRacks, stop: new AbortController().signal, advance: () => {} };
  return convertFileEcPolicy(connector, { status: { fileId: 1 } } as WalkedFile, conversion);
}

test('a file that survives the loss of a rack is only converted if it still can', async () => {
  await assert.rejects(begin('abb', 'aaabbb'), /it survives the loss of a rack now/);
  await assert.rejects(begin('abc', 'aaaabc'), /it survives the loss of a rack now/, 'three racks, but two are small');
  await assert.rejects(begin('abb', 'aabbc'), /it has begun/);
  await assert.rejects(begin('aaa', 'aaaaa'), /it has begun/, 'there is nothing to take away');
  await assert.rejects(begin('abb', 'aaabbb', true), /it has begun/);
});
