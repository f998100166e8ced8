import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FakeNamenode } from './fake-namenode.fixture.js';
import { createReportedBlock, ReportingFixture } from './reports.fixture.js';

/** A datanode with a saved map, and a namenode for each entry of `accepts`. */
function start(...accepts: readonly boolean[]): ReportingFixture {
  const fixture = new ReportingFixture([5]);
  fixture.hasSavedMap = true;
  return fixture.start(accepts.length, (namenode, index) => {
    namenode.acceptsUnverified = accepts[index]!;
  });
}

const flagsOf = ({ reports }: FakeNamenode) => reports.map((report) => report.reports[0]!.rfsUnverified);

test('each namenode gets a verified report after the findings, even if the verification ends during a report', async () => {
  const fixture = start(true, true);
  for (const namenode of fixture.namenodes) await namenode.until(() => namenode.reports.length === 1);
  const [first] = fixture.namenodes as [FakeNamenode];
  fixture.service.namenodes[0]!.triggerBlockReport();
  await first.until(() => first.heartbeats.length === 2);
  fixture.service.deleted(5, 1001, fixture.volume);
  fixture.service.reportBad(createReportedBlock(5, 1001, 5), fixture.volume);
  fixture.volume.isUnverified = false;
  for (const namenode of fixture.namenodes) {
    await namenode.until(() => flagsOf(namenode).includes(undefined));
    const verifiedAt = namenode.calls.lastIndexOf('blockReport');
    for (const finding of ['blockReceivedAndDeleted', 'reportBadBlocks'])
      assert.ok(namenode.calls.slice(0, verifiedAt).includes(finding), finding);
    assert.equal(flagsOf(namenode)[0], true);
  }
  await fixture.end();
});

test('a namenode that does not support unverified block reports never receives one', async () => {
  const alone = start(false);
  await alone.namenodes[0]!.until(() => alone.namenodes[0]!.reports.length === 1);
  assert.deepEqual(flagsOf(alone.namenodes[0]!), [undefined]);
  await alone.end();

  const fixture = start(true, false);
  const [own, apache] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  await own.until(() => own.reports.length === 1);
  assert.deepEqual(apache.calls, ['versionRequest']);
  fixture.volume.isUnverified = false;
  fixture.clock.advance(1000);
  await apache.until(() => apache.reports.length === 1);
  assert.deepEqual(flagsOf(apache), [undefined]);
  await fixture.end();
});
