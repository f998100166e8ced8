import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  LIFECYCLE_XATTR,
  SATISFY_STORAGE_POLICY_XATTR,
  STORAGE_SETTINGS_XATTR,
  TIERING_RULE_XATTR,
} from '@rfs/protocol/attributes';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../../namespace/index.js';
import { TEST_SERVICE_CONFIG, TestNamenodeGroup } from '../../node/group.fixture.js';
import type { ClientCallConfig } from '../config.js';

const src = '/';
const leaderWith = (settings: Partial<ClientCallConfig>) =>
  new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, true, undefined, {
    ...TEST_SERVICE_CONFIG,
    ...settings,
  } as typeof TEST_SERVICE_CONFIG).node(1);

test('setXAttr cannot make a request to satisfy a policy when storage policies are off', () => {
  const set = (settings: Partial<ClientCallConfig>) =>
    leaderWith(settings).call('setXAttr', { src, xAttr: SATISFY_STORAGE_POLICY_XATTR, flag: 1 }, { user: 'root' })
      .refusal;
  assert.equal(set({}), undefined);
  assert.match(set({ storagePolicies: 'off' })!.message, /dfs.storage.policy.enabled/);
  assert.match(set({ satisfiesStoragePolicies: false })!.message, /satisfier.mode is set to none/);
});

test('an attribute in a batch is checked like a single one', () => {
  const node = leaderWith({ storagePolicies: 'off' });
  const refusalOf = (name: string) => {
    const xAttr = { ...STORAGE_SETTINGS_XATTR, name: 'note', value: Buffer.from('text') };
    const rfsBatch = { acl: [], xAttrs: [{ ...xAttr, name }] };
    return node.call('setXAttr', { src, xAttr, flag: 3, rfsBatch }, { user: 'root' }).refusal?.message ?? '';
  };
  assert.match(refusalOf(SATISFY_STORAGE_POLICY_XATTR.name), /dfs.storage.policy.enabled/);
  assert.match(refusalOf(STORAGE_SETTINGS_XATTR.name), /Invalid storage settings/);
  assert.equal(refusalOf('other'), '');
});

test('a request to satisfy a storage policy is refused if its marker attribute could not be removed later', () => {
  const { refusal } = leaderWith({ xattrsEnabled: false }).call('satisfyStoragePolicy', { src }, { user: 'root' });
  assert.match(refusal!.message, /Use rfs mover/);
});

test('a build without tiering refuses the requests that it would not act on', () => {
  const node = leaderWith({ lacksTiering: true });
  const results = [
    node.call('satisfyStoragePolicy', { src }, { user: 'root' }),
    ...[LIFECYCLE_XATTR, TIERING_RULE_XATTR, SATISFY_STORAGE_POLICY_XATTR, STORAGE_SETTINGS_XATTR].map((xAttr) =>
      node.call('setXAttr', { src, xAttr, flag: 1 }, { user: 'root' }),
    ),
  ];
  for (const { refusal } of results) assert.match(refusal!.message, /needs the feature "tiering"/);
});
