import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_SERVICE_CONFIG, TestNamenodeGroup } from '../../node/group.fixture.js';

test('the attribute of an implicit directory counts for the limit of extended attributes', () => {
  const refusals = [0, 1].map((maxXAttrs) => {
    const group = new TestNamenodeGroup(0, undefined, false, undefined, { ...TEST_SERVICE_CONFIG, maxXAttrs });
    const request = { src: '/d', masked: { perm: 0o755 }, createParent: false, rfsIsImplicit: true };
    return group.node(1).call('mkdirs', request).refusal?.message;
  });
  assert.deepEqual(refusals, ['Cannot add additional XAttr to inode, would exceed limit of 0', undefined]);
});
