import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../log/index.js';
import { ReachabilityLog } from './reachability.js';

test('each cause is logged once in an outage, also when causes alternate', () => {
  const lines: unknown[] = [];
  const log = { ...silentLogger };
  log.warn = (_message, facts) => lines.push(facts?.cause);
  log.info = (message) => lines.push(message);
  const reachability = new ReachabilityLog(log, 'the leader', {});
  reachability.reached();
  for (const cause of ['timeout', 'no route', 'timeout', 'no route']) reachability.failed(cause);
  reachability.reached();
  reachability.failed('timeout');
  assert.deepEqual(lines, ['timeout', 'no route', 'the leader can be reached again', 'timeout']);
});
