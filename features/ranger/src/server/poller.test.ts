import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import { failure } from '@rfs/protocol/exceptions';
import { RangerAdminPolicySource } from '../sources/index.js';
import { PolicyPoller, type PollerDeps } from './poller.js';

const PLUGIN = { clusterName: '', clusterType: '', isStrict: false, fallsBack: true, superUsers: [], superGroups: [] };
const INTERVAL_MS = 100;

test('each poll tells Ranger Admin the version that is in effect, and since when', async () => {
  // Ranger Admin's version at each poll. The log refuses version 3.
  const versions = [1, 1, 2, 2, 3, 3];
  const reported: string[] = [];
  let policyVersion: number | undefined;
  const source = new RangerAdminPolicySource({
    ...{ urls: [new URL('http://admin')], service: 'lake', clusterName: '', hostName: 'nn', logsIn: false },
    async fetch({ searchParams }) {
      const known = Number(searchParams.get('lastKnownVersion'));
      reported.push(`${known} at ${searchParams.get('lastActivationTime')}`);
      policyVersion = versions.shift();
      if (known === policyVersion) return new Response(null, { status: 304 });
      return Response.json({ serviceName: 'lake', policyVersion, policies: [] });
    },
  });
  const proposer: PollerDeps['proposer'] = {
    proposeInternal: (_kind, _command, outcome) =>
      policyVersion === 3
        ? outcome.refused(failure('IOException', 'too large'))
        : outcome.applied(true as never, 0 as LogIndex),
  };
  await new Promise<void>((done) => {
    const nowMs = () => reported.length * INTERVAL_MS;
    const setTimer: Clock['setTimer'] = (delayMs, action) => {
      if (delayMs <= INTERVAL_MS) setImmediate(versions.length > 0 ? action : done);
      return { cancel() {} };
    };
    const clock = { nowMs, monotonicMs: nowMs, setTimer };
    const group = { leading: true, watch: () => () => {} };
    const deps = { group, machine: NamespaceHarness.made().machine, proposer, clock, log: silentLogger };
    new PolicyPoller(deps, { source, intervalMs: INTERVAL_MS, plugin: { ...PLUGIN, rangerGroups: 'none' } });
  });
  assert.deepEqual(reported, ['-1 at 0', '1 at 100', '1 at 100', '2 at 300', '2 at 300', '2 at 300']);
});
