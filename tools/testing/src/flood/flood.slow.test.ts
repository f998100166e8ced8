// The targets come from the tables that declare methods, routes and operations, so a new one is flooded without a change here.

import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { dataTransferTargets } from './data-targets.fixture.js';
import { flightTargets, listFlightActions } from './flight-targets.fixture.js';
import { FloodCluster, type FloodTarget, type FloodUser } from './flood.fixture.js';
import { httpGet, kmsTargets, routeTargets, s3Targets, webHdfsTargets } from './http-targets.fixture.js';
import { askFileInfo, askVisibleLength, datanodeRpcTargets, namenodeRpcTargets } from './rpc-targets.fixture.js';

/** It allows for garbage that has not been collected yet. */
const MAX_GROWTH_MIB = 200;
/** A user may also have 64 MiB of unfinished RPC requests. The flood sends ten times as much. */
const MAX_RPC_GROWTH_MIB = 300;

let harness: FloodCluster;
let mallory: FloodUser;
let other: FloodUser;

before(async () => {
  harness = await FloodCluster.start();
  [mallory, other] = await Promise.all([harness.addUser('mallory'), harness.addUser('ann')]);
});
after(() => harness.stop([mallory, other]));

function flood(targets: readonly FloodTarget[], serveOther: () => Promise<void>): Promise<void> {
  return harness.flood(targets, mallory, serveOther, MAX_GROWTH_MIB);
}

async function readWithWebHdfs(): Promise<void> {
  const url = new URL(`/webhdfs/v1/${other.name}/f?op=OPEN`, harness.cluster.description.webhdfs);
  const { headers } = (await httpGet(harness, url, other)).resume();
  assert.equal(await text(await httpGet(harness, new URL(headers.location as string))), other.name);
}

test("a flood of a namenode's HTTP port needs little memory, and another user is served", async () => {
  const { webhdfs } = harness.cluster.description;
  const targets = [...(await routeTargets(harness, webhdfs)), ...webHdfsTargets(harness, webhdfs)];
  // The user may also run exports, each in a thread of its own.
  await harness.flood(targets, mallory, readWithWebHdfs, MAX_GROWTH_MIB + 100);
});

test("a flood of a datanode's HTTP port needs little memory, and another user is served", async () => {
  const origin = `https://${harness.cluster.description.datanodes[0]?.http}`;
  await flood([...(await routeTargets(harness, origin)), ...webHdfsTargets(harness, origin, 'data')], readWithWebHdfs);
});

test('a flood of the S3 gateway needs little memory, and another user is served', async () => {
  const { endpoint, http } = harness.cluster.description.s3 ?? assert.fail('there is no gateway');
  await flood([...(await routeTargets(harness, `https://${http}`)), ...s3Targets(harness, endpoint)], readWithS3);
});

async function readWithS3(): Promise<void> {
  const { Body } = await other.s3.getObject({ Bucket: other.name, Key: 'f' });
  assert.equal(await Body?.transformToString(), other.name);
}

test('a flood of the KMS needs little memory, and another user is served', async () => {
  const origin = `https://${new URL(harness.cluster.description.kms?.uri ?? '').host}`;
  await flood([...(await routeTargets(harness, origin)), ...kmsTargets(harness, origin)], async () => {
    assert.equal(await text(await httpGet(harness, new URL('/kms/v1/keys/names', origin), other)), '[]');
  });
});

test('a flood of the data port needs little memory, and another user is served', async () => {
  // The gateway reads through the data port.
  await flood(dataTransferTargets(harness), readWithS3);
});

test('a flood of Flight needs little memory, and another user is served', async () => {
  await flood(flightTargets(harness), async () => assert.equal(await listFlightActions(harness, other.bearer), '0'));
});

test("a flood of a namenode's RPC ports needs little memory, and another user is served", async () => {
  await harness.flood(namenodeRpcTargets(harness), mallory, () => askFileInfo(harness, other), MAX_RPC_GROWTH_MIB);
});

test("a flood of a datanode's RPC port needs little memory, and another user is served", async () => {
  await flood(datanodeRpcTargets(harness), () => askVisibleLength(harness, other));
});
