import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RfsMoveProto, RfsMoveStateProto, type RfsNameserviceProto } from '@rfs/protocol/messages';
import { federationFindings } from './federation.js';

function status(epoch: number, second: Partial<RfsNameserviceProto> = {}, moves: Partial<RfsMoveProto>[] = []) {
  const group = { members: [], epoch, frozen: [] };
  const nameservices = [
    { ...group, name: 'ns1' },
    { ...group, name: 'ns2', ...second },
  ];
  return { epoch, nameservices, hasPaths: true, mountPoints: [], abandoned: [], moves: moves as RfsMoveProto[] };
}

function findingsText(before: ReturnType<typeof status>, now = before): string {
  return federationFindings(before, now)
    .map(({ level, text }) => `${level}: ${text}`)
    .join('\n');
}

test('a nameservice that is down or stays behind is an error', () => {
  assert.equal(findingsText(status(0)), '');
  assert.match(
    findingsText(status(5, { problem: 'No leader' })),
    /^error: The directories of ns2 are unavailable. No leader$/,
  );
  assert.match(findingsText(status(5, { epoch: 4 })), /^error: .* ns2 still has the mount table of epoch 4/);
  assert.match(findingsText(status(5, { epoch: 4 }), status(7, { epoch: 6 })), /^fine/);
});

test('doctor reports a frozen path only if the same procedure holds it in both samples', () => {
  const frozen = ['/a'];
  assert.match(findingsText(status(5, { frozen })), /^advice: Requests for \/a /);
  assert.match(findingsText(status(5, { frozen }), status(6, { frozen })), /^fine/);
});

test('doctor reports a failed subtree move until the path is moved again', () => {
  const failed = { id: 2, path: '/a', state: RfsMoveStateProto.FAILED, problem: 'It has a quota' };
  assert.match(findingsText(status(5, {}, [failed])), /^advice: Move 2 of \/a has failed: It has a quota$/);
  assert.match(findingsText(status(5, {}, [failed, { id: 4, path: '/a', state: RfsMoveStateProto.DONE }])), /^fine/);
});

test('the next step fits a restored root group, which knows no addresses and may be outdated', () => {
  const findings = (isOutdated: boolean) => {
    const now = status(5, { problem: 'A problem', isOutdated });
    return JSON.stringify(federationFindings(now, now));
  };
  assert.match(findings(false), /Start the namenodes of ns2, or/);
  assert.match(findings(true), /rfs federation recover/);
  assert.doesNotMatch(findings(true), /--lost/);
});
