import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { AccessModeProto, type TokenProto } from '@rfs/protocol/messages';
import { BlockKeys } from '@rfs/protocol/tokens';
import { BlockTokenIssuer, type BlockTokenSettings } from './block-tokens.js';

const SETTINGS: BlockTokenSettings = {
  deriveKey: (id) => Buffer.from(`key ${id}`),
  keyIntervalMs: 4000,
  lifetimeMs: 10_000,
  format: { encoding: 'legacy' },
  encryption: undefined,
};
const block = { poolId: 'BP-1', blockId: 1_073_741_825, generationStamp: 1001 };
const use = { operation: 'read', generationStamp: 1001, endBytes: 10 } as const;
const access = { block, mode: AccessModeProto.READ, use };

test('a token of one namenode is valid for its lifetime at datanodes that have their keys from another', () => {
  const clock = new VirtualClock();
  const [issuer, other] = [new BlockTokenIssuer(SETTINGS, clock), new BlockTokenIssuer(SETTINGS, clock)];
  const datanode = new BlockKeys(other.exportKeys(), { encoding: 'legacy' }, clock);
  const tokens: TokenProto[] = [];
  for (let second = 0; second < 30; second++) {
    tokens.push(
      issuer.source({ user: 'alice', realUser: undefined }, ['read'])(block, 10),
      datanode.issue('', access.block, [access.mode]),
    );
    const justStarted = new BlockKeys(other.exportKeys(), { encoding: 'legacy' }, clock);
    for (const [index, token] of tokens.entries()) {
      const expected: string | undefined = second - (index >> 1) > 10 ? 'expired' : undefined;
      assert.equal(datanode.check(token, access)?.cause, expected);
      assert.equal(justStarted.check(token, access)?.cause, expected);
    }
    // Two of three answers to heartbeats are lost.
    const update = other.updateFor(datanode);
    if (update !== undefined && second % 3 === 0) datanode.add(update);
    assert.equal(other.updateFor(datanode), undefined);
    clock.advance(1000);
  }
});

test('an old datanode may register only if tokens have exactly its fields', () => {
  const accepted = (version: string) =>
    (['all', 'hadoop-2', 'hadoop-3'] as const).filter((fields) => {
      const issuer = new BlockTokenIssuer({ ...SETTINGS, format: { encoding: 'legacy', fields } }, new VirtualClock());
      return issuer.checkDatanodeVersion(version) === undefined;
    });
  for (const version of ['2.7.3.2.6.5.0-292', '2.9.2']) assert.deepEqual(accepted(version), ['hadoop-2']);
  for (const version of ['3.0.0-cdh6.3.2', '3.1.1', '3.2.1']) assert.deepEqual(accepted(version), ['hadoop-3']);
  for (const version of ['2.10.2', '3.1.4', '3.2.2', '3.3.0']) assert.equal(accepted(version).length, 3);
});
