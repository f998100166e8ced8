import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type IntegrityFacts, reactToDamage } from './reaction.js';

const HEALTHY_FOLLOWER: IntegrityFacts = {
  isStoreDamaged: false,
  hasGap: false,
  rejectedBy: undefined,
  isDisputed: false,
  isShared: false,
  isDamageReported: false,
  isBlocked: false,
  isLeader: false,
  isFetching: false,
  peerState: 'usable',
  hasDivergedRecently: false,
  damagedEntries: undefined,
  delaysJournalNode: false,
};

const TABLE: [Partial<IntegrityFacts>, string][] = [
  [{}, 'trusted, serves'],
  [{ isFetching: true }, 'trusted, serves'],
  [{ isDamageReported: true }, 'trusted, serves'],

  [{ isStoreDamaged: true }, 'due'],
  [{ isStoreDamaged: true, isLeader: true }, 'queued'],
  [{ isStoreDamaged: true, peerState: 'ahead' }, 'queued'],
  [{ isStoreDamaged: true, peerState: 'disputed' }, 'no source'],
  [{ isStoreDamaged: true, peerState: 'none' }, 'serves, no source'],
  [{ isStoreDamaged: true, peerState: 'none', isBlocked: true }, 'no source'],
  [{ isStoreDamaged: true, peerState: 'none', isFetching: true }, 'running'],

  [{ hasGap: true }, 'due'],
  [{ hasGap: true, peerState: 'none' }, 'no source'],
  [{ hasGap: true, isShared: true }, 'remote store'],

  [{ isDisputed: true }, ''],
  [{ isDisputed: true, isLeader: true }, 'serves'],
  [{ rejectedBy: 'majority' }, 'due'],
  [{ rejectedBy: 'majority', hasDivergedRecently: true }, 'recurred'],
  [{ rejectedBy: 'majority', hasDivergedRecently: true, isStoreDamaged: true }, 'due'],
  [{ rejectedBy: 'operator', hasDivergedRecently: true }, 'due'],

  [{ isShared: true, isDamageReported: true }, 'serves'],
  [{ isShared: true, isStoreDamaged: true }, 'serves, remote store'],
  [{ isShared: true, isStoreDamaged: true, isBlocked: true }, 'remote store'],
  [{ isShared: true, rejectedBy: 'majority' }, 'remote store'],

  [{ damagedEntries: 'unapplied' }, 'trusted, serves'],
  [{ damagedEntries: 'applied' }, 'trusted, serves, persist'],
  [{ damagedEntries: 'durable' }, 'trusted, serves, scrub'],
  [{ damagedEntries: 'verified' }, 'trusted, serves, drop'],
  [{ damagedEntries: 'verified', peerState: 'none', isLeader: true }, 'trusted, serves, drop'],
  [{ damagedEntries: 'verified', isStoreDamaged: true }, 'due'],
  [{ damagedEntries: 'verified', isDisputed: true }, ''],
  [{ damagedEntries: 'verified', isShared: true, isDamageReported: true }, 'serves'],
  [{ delaysJournalNode: true }, 'trusted, serves, persist'],
];

for (const [facts, expected] of TABLE) {
  test(`the reaction to ${JSON.stringify(facts)} is "${expected}"`, () => {
    const { isTrusted, isWithdrawn, repair, journal } = reactToDamage({ ...HEALTHY_FOLLOWER, ...facts });
    assert.equal(
      [isTrusted && 'trusted', !isWithdrawn && 'serves', repair, journal].filter(Boolean).join(', '),
      expected,
    );
  });
}
