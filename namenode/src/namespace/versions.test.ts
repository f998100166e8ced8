import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { computeStoreDigest } from '../store/index.js';
import { NamespaceHarness, TEST_NEXT_RELEASE_LOG_VERSIONS } from './harness.fixture.js';
import { CommandKind, NEWEST_LOG_VERSION, PreloadedNamespaceState } from './index.js';

const NEXT = { release: TEST_NEXT_RELEASE_LOG_VERSIONS };
const version = TEST_NEXT_RELEASE_LOG_VERSIONS.newestVersion;

/** The next release has applied a log that begins with today's version and is then raised. */
function raised(): NamespaceHarness {
  const harness = NamespaceHarness.made(NEXT);
  harness.run('alice', CommandKind.MKDIRS, { path: '/before', mode: 0o755 });
  harness.run('root', CommandKind.RAISE_VERSION, { version });
  harness.run('alice', CommandKind.MKDIRS, { path: '/after', mode: 0o755 });
  return harness;
}

describe('the version of the log', () => {
  test('the log version stays when a newer release opens the store, and is raised by an entry of the log', () => {
    const harness = new NamespaceHarness(NEXT, NamespaceHarness.made().store);
    harness.log.push(...NamespaceHarness.made().log);
    assert.equal(harness.machine.state.version, NEWEST_LOG_VERSION);
    assert.equal(harness.run('root', CommandKind.RAISE_VERSION, { version }), version);
    harness.restart();
    assert.equal(harness.machine.state.version, version);
  });

  test('the log version never decreases', () => {
    assert.equal(raised().run('root', CommandKind.RAISE_VERSION, { version: NEWEST_LOG_VERSION }), version);
  });

  test('the log version becomes the same on all replicas, whenever each of them was restarted', () => {
    const { log, store } = raised();
    for (let size = 1; size <= log.length; size++) {
      const again = new NamespaceHarness(NEXT);
      for (let at = 0; at < log.length; at += size) {
        again.apply(log.slice(at, at + size));
        again.restart();
      }
      assert.equal(computeStoreDigest(again.store), computeStoreDigest(store), `in batches of ${size}`);
    }
  });

  test('an older release stops before the entry that raises the log version', () => {
    const harness = NamespaceHarness.made();
    const before = computeStoreDigest(harness.store);
    assert.throws(() => harness.run('root', CommandKind.RAISE_VERSION, { version }), { name: 'NewerRelease' });
    assert.equal(computeStoreDigest(harness.store), before);
  });

  test('an older release refuses a store with a newer log version, at startup and after a state transfer', () => {
    const { store } = raised();
    assert.throws(() => new NamespaceHarness({}, store), { name: 'NewerRelease' });
    assert.throws(() => new PreloadedNamespaceState(store), { name: 'NewerRelease' });
  });
});
