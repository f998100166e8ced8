import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runCapturingOutput } from '@rfs/cli/commands/run-command.fixture';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { formatStoragePolicy, storagePoliciesCommand } from './storagepolicies.js';

test('a policy is shown in HDFS’s format', () => {
  const { DISK, SSD } = StorageTypeProto;
  const policy = {
    policyId: 12,
    name: 'ALL_SSD',
    creationPolicy: { storageTypes: [SSD] },
    creationFallbackPolicy: { storageTypes: [DISK, SSD] },
    replicationFallbackPolicy: undefined,
  };
  const text =
    'BlockStoragePolicy{ALL_SSD:12, storageTypes=[SSD], creationFallbacks=[DISK, SSD], replicationFallbacks=[]}';
  assert.equal(formatStoragePolicy(policy), text);
});

test('wrong arguments are reported before the namenode is asked', async () => {
  const none = await runCapturingOutput(storagePoliciesCommand);
  assert.equal(none.code, 1);
  assert.match(none.err, /^Usage: rfs storagepolicies/);
  assert.match((await runCapturingOutput(storagePoliciesCommand, 'list')).err, /^Can't understand command 'list'\n/);
  assert.deepEqual(await runCapturingOutput(storagePoliciesCommand, '-setStoragePolicy', '-path', '/a'), {
    code: 1,
    out: '',
    err: 'Please specify the policy name.\nUsage: [-setStoragePolicy -path <path> -policy <policy>]\n',
  });
  assert.deepEqual(await runCapturingOutput(storagePoliciesCommand, '-getStoragePolicy', '-path'), {
    code: 255,
    out: '',
    err: 'IllegalArgumentException: option -path requires 1 argument.\n',
  });
});

test('-help describes all commands or one, and lists their names after a wrong one', async () => {
  assert.match(
    (await runCapturingOutput(storagePoliciesCommand, '-help')).out,
    /-listPolicies\n.*-satisfyStoragePolicy -path <path>\n/s,
  );
  assert.match(
    (await runCapturingOutput(storagePoliciesCommand, '-help', 'getStoragePolicy')).out,
    /^ {2}-getStoragePolicy -path <path>\n/,
  );
  const wrong = await runCapturingOutput(storagePoliciesCommand, '-help', 'nope');
  assert.equal(wrong.code, 1);
  assert.match(wrong.err, /^Unknown command 'nope'\.\nValid help command names are:\nlistPolicies, /);
});
