/** Runs the suites of engines and stores on PostgreSQL and the stand-in for TiKV, or only on the URL in RFS_TEST_STORE. */

import assert from 'node:assert/strict';
import { after, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { silentLogger } from '@rfs/base/log';
import { seededRandom } from '@rfs/base/system';
import { WorkerStoreConnection } from '@rfs/namenode/store';
import { remoteStoreContractSuite } from '@rfs/namenode/store/remote/remote-store.suite';
import { remoteStoreFeature } from '../feature.js';
import { defineEngineConformanceTests } from './engine.suite.js';
import { openEngine } from './open-engine.js';
import { startMockTikv, startPostgres } from './servers.fixture.js';

const MAX_REGIONS = 6;
const REGION_CHURN_PERIOD_MS = 100;

let stores = 0;

/** @param prepare gets the name of each new store */
function suiteOn(title: string, base: string, prepare?: (t: TestContext, name: string) => void): void {
  const place = (): { name: string; url: string } => {
    const name = `test_${Date.now()}_${stores++}`;
    const url = base.startsWith('tikv:')
      ? base.replace(/^(tikv:\/\/[^/]+\/)[^?]*/, `$1${name}`)
      : `${base}${base.includes('?') ? '&' : '?'}table=${name}`;
    return { name, url };
  };
  remoteStoreContractSuite(title, () => {
    const { url } = place();
    return () =>
      new WorkerStoreConnection(
        { url, thread: remoteStoreFeature.storeDriver!.thread, timeoutMs: 60_000 },
        silentLogger,
        assert.ifError,
      );
  });
  defineEngineConformanceTests(title, async (t) => {
    const { name, url } = place();
    prepare?.(t, name);
    return async () => {
      const engine = await openEngine({ url, timeoutMs: 60_000 });
      t.after(() => engine.close());
      return engine;
    };
  });
}

/** Splits, merges and moves the regions of a store until the test ends. */
function churnRegions(standIn: Awaited<ReturnType<typeof startMockTikv>>, t: TestContext, name: string): void {
  const random = seededRandom(stores);
  const split = () => {
    const key = random.below(2) === 0 ? `0${random.below(6000)}` : String.fromCharCode(random.below(256));
    return `split ${Buffer.from(`rfs/${name}/r${key}`, 'latin1').toString('hex')}`;
  };
  let isOver = false;
  const churn = async (): Promise<void> => {
    while (!isOver) {
      const { regions } = await standIn.tell(split());
      if (regions > MAX_REGIONS) await standIn.tell('merge');
      await standIn.tell('move');
      await setTimeout(REGION_CHURN_PERIOD_MS);
    }
  };
  const churning = churn();
  t.after(() => {
    isOver = true;
    return churning;
  });
}

const given = process.env.RFS_TEST_STORE;
if (given !== undefined) {
  suiteOn('the given store', given);
} else {
  const standIn = await startMockTikv();
  const postgres = startPostgres();
  after(standIn.stop);
  after(() => postgres.run('down'));
  suiteOn('PostgreSQL', postgres.url);
  suiteOn('TiKV, while regions change', `tikv://${standIn.pd}/any`, (t, name) => churnRegions(standIn, t, name));
}
