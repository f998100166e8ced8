import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import { BackupDecoder } from '../../federation/backup/format.js';
import { runTask, type Task, waitForCallback } from '../../runtime/index.js';
import type { TestNamenodeGroup } from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

/** Begins a backup at a follower of ns2, whose reader waits after the header. `finish` lets it read the rest. */
function begin(federation: TestFederation) {
  const decoder = new BackupDecoder('the backup');
  const results: (Failure | undefined)[] = [];
  let resume: (() => void) | undefined;
  function* write(chunk: Uint8Array): Task<void> {
    decoder.push(chunk);
    if (resume !== undefined) return;
    yield* waitForCallback<void>((done) => {
      resume = done;
    });
  }
  const { backups } = (federation.groups[1] as TestNamenodeGroup).node(3).services.federation;
  runTask(backups.take(false, write), (result) => results.push(isFailure(result) ? result : undefined));
  federation.until(() => resume !== undefined || results.length > 0);
  return {
    finish() {
      resume?.();
      federation.until(() => results.length > 0);
      return (
        results[0]?.message ??
        decoder
          .end()
          .nameservices.map(({ name, epoch }) => `${name} ${epoch}`)
          .join()
      );
    },
  };
}

function settled(): TestFederation {
  const federation = new TestFederation(2);
  federation.call('mkdirs', { src: '/d/e', masked: { perm: 0o777 }, createParent: true });
  federation.settle();
  return federation;
}

test('a federated backup keeps the mount table epoch at which it began, while directories move and leaders change', () => {
  const federation = settled();
  const { epoch } = federation.table;
  const backup = begin(federation);
  federation.move('/d', 'ns2');
  for (const group of federation.groups) group.elect(group.node(2));
  assert.ok(federation.table.epoch > epoch);
  assert.equal(backup.finish(), `ns1 ${epoch},ns2 ${epoch}`);
});

test('a backup names the nameservice that is down, and leaves no state pinned', () => {
  const federation = settled();
  federation.down.add(federation.groups[1] as TestNamenodeGroup);
  for (let attempt = 0; attempt < 5; attempt++)
    assert.match(begin(federation).finish(), /No leader responds in .* ns2/);
});

test('four backups run at once, and the state pinned for a stalled backup client is released after two minutes', () => {
  const federation = settled();
  const hanging = [1, 2, 3, 4].map(() => begin(federation));
  assert.match(begin(federation).finish(), /4 backups are already in progress/);
  federation.clock.advance(120_000);
  assert.match(hanging[0]?.finish() ?? '', /no longer has the state/);
  assert.match(begin(federation).finish(), /^ns1 \d+,ns2 \d+$/);
});
