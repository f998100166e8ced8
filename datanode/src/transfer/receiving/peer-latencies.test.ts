import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatanodeIDProto } from '@rfs/protocol/messages';
import { PeerLatencies, slowPeerReportName } from './peer-latencies.js';

const LIMITS = { minPeers: 2, minPackets: 100, minMs: 5 };
const HALF_AN_HOUR = 30 * 60_000;

const peer = (infoPort: number, infoSecurePort = 0) =>
  slowPeerReportName({ ipAddr: '10.0.0.1', infoPort, infoSecurePort } as DatanodeIDProto);

/** The peers with the ports 1, 2, ... which took a packet in so many ms. */
function measured(averages: readonly number[], limits = LIMITS): PeerLatencies {
  const times = new PeerLatencies(limits);
  for (const [i, ms] of averages.entries()) times.record(peer(i + 1), { packets: 100, waitedMs: 100 * ms }, 0);
  return times;
}

const slow = (averages: readonly number[], limits = LIMITS) =>
  measured(averages, limits)
    .slow(0)
    .map(({ dataNodeId }) => dataNodeId?.split(':')[1]);

test('peers that are much slower than the others are found', () => {
  assert.deepEqual(slow([1, 75]), ['2']);
  assert.deepEqual(slow([0, 0, 4.9]), [], 'all are fast enough');
  assert.deepEqual(slow([40, 50, 60]), [], 'all are equally slow');
  assert.deepEqual(slow([2, 4, 6, 8, 13]), [], 'three deviations above the median are usual');
  assert.deepEqual(slow([2, 2, 3, 3, 40, 90]), ['5', '6']);
  assert.deepEqual(slow([75]), [], 'one peer cannot be compared');
  assert.deepEqual(slow([1, 75], { ...LIMITS, minPeers: 3 }), []);
  assert.deepEqual(slow([1, 75], { ...LIMITS, minPackets: 101 }), []);
});

test('the slow peer report has the same statistics as in HDFS, and the address of the HTTP port', () => {
  const times = measured([1, 2]);
  times.record(peer(80, 443), { packets: 100, waitedMs: 9000 }, 0);
  const expected = { aggregateLatency: 90, median: 2, mad: 1.4826, upperLimitLatency: 2 + 3 * 1.4826 };
  assert.deepEqual(times.slow(0), [{ dataNodeId: '10.0.0.1:443', ...expected }]);
});

test('a peer is not slow any more after enough fast packets, or when it was sent nothing for long', () => {
  const times = measured([1, 75]);
  for (let block = 0; block < 5; block++) times.record(peer(2), { packets: 300, waitedMs: 300 }, 1);
  assert.deepEqual(times.slow(1), []);
  times.record(peer(1), { packets: 1, waitedMs: 1 }, HALF_AN_HOUR);
  times.record(peer(3), { packets: 100, waitedMs: 9000 }, 0);
  assert.equal(times.slow(HALF_AN_HOUR).length, 1);
  assert.deepEqual(times.slow(HALF_AN_HOUR + 1), []);
});
