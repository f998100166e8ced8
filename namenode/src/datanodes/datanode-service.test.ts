import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import type { HeartbeatRequestProto } from '@rfs/protocol/messages';
import { BlockManager, DEFAULT_BLOCK_MANAGER_CONFIG } from '../blocks/index.js';
import { NamespaceHarness } from '../namespace/harness.fixture.js';
import { DatanodeService, type DatanodeServiceDeps, type ReportedHaRole } from './datanode-service.js';
import { HostManager } from './hosts/host-manager.js';
import { EMPTY_HOST_LISTS, HostSet } from './hosts/hosts.js';

test('a datanode that the include list does not admit is logged once a minute, because no report shows it', (t) => {
  const clock = new VirtualClock();
  const blocks = new BlockManager(DEFAULT_BLOCK_MANAGER_CONFIG, seededRandom(1));
  const hosts = new HostManager(blocks, clock, () => Promise.resolve(EMPTY_HOST_LISTS));
  hosts.apply({ ...EMPTY_HOST_LISTS, included: new HostSet(['10.0.0.1:9866']) });
  const warn = t.mock.fn<typeof silentLogger.warn>();
  const deps = { machine: NamespaceHarness.made().machine, blocks, hosts, clock, logger: { ...silentLogger, warn } };
  const service = new DatanodeService(deps as unknown as DatanodeServiceDeps, {} as ReportedHaRole);
  const heartbeat = { registration: { datanodeID: { datanodeUuid: 'dn', xferPort: 9866 } } } as HeartbeatRequestProto;
  const message = 'Datanode denied communication with namenode because the host is not in the include-list';
  for (const waitMs of [0, 1000, 59_000]) {
    clock.advance(waitMs);
    const response = service.heartbeat(heartbeat, '10.0.0.2');
    assert.equal(isFailure(response) && response.code, 'DisallowedDatanodeException');
  }
  const line = ['rejected a datanode', { host: '10.0.0.2', port: 9866, reason: `${message}: 10.0.0.2:9866` }];
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments),
    [line, line],
  );
});
