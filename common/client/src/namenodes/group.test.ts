import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { FailureError } from '@rfs/base/failure';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { failure, wrapAsRetriable } from '@rfs/protocol/exceptions';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import {
  callAsync,
  ProtocolTable,
  protocols,
  ReconnectingRpcClient,
  type RpcCall,
  RpcClientIdentity,
  type RpcHandlers,
  RpcServer,
} from '@rfs/protocol/rpc';
import { clientSettings } from '../settings/index.js';
import { defaultFsAuthority, isConfiguredAuthority, namenodesOf, namenodesWithFallbacks } from './addresses.js';
import { NamenodeGroup, type NamenodeGroupOptions } from './group.js';

type ClientHandlers = RpcHandlers<typeof protocols.client.methods>;
type AnyCall = RpcCall<never>;

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

interface Seen {
  readonly callId: number;
  readonly retryCount: number;
  readonly stateId: number;
}

/** A fake namenode that records who called, and answers as the test wants. */
class Namenode {
  readonly seen: Seen[] = [];
  server!: RpcServer;
  /** Decides how a call is answered; `undefined` means success. */
  respond: (call: AnyCall) => 'refused' | 'answered' | undefined = () => undefined;
  stateId = 7;
  /** It accepts calls but never answers. */
  hangs = false;
  role: HAServiceStateProto = HAServiceStateProto.OBSERVER;

  static async start(): Promise<Namenode> {
    const node = new Namenode();
    const handlers: ClientHandlers = {
      delete: (call) => node.handle(call as AnyCall, () => call.reply({ result: true })),
      getHAServiceState: (call) => {
        if (!node.hangs) call.reply({ state: node.role });
      },
      getFileInfo: (call) => node.handle(call as AnyCall, () => call.reply({})),
    };
    const table = new ProtocolTable().add(protocols.client, handlers);
    const server = await new Promise<RpcServer | Error>((done) =>
      RpcServer.listen(
        { host: '127.0.0.1', port: 0, table, clock: new VirtualClock(), stateId: () => node.stateId },
        done,
      ),
    );
    assert.ok(server instanceof RpcServer, String(server));
    node.server = server;
    cleanUps.push(() => node.stop());
    return node;
  }

  stop(): Promise<void> {
    return new Promise((done) => this.server.close(done));
  }

  private handle(call: AnyCall, succeed: () => void): void {
    this.seen.push({ callId: call.callId, retryCount: call.retryCount, stateId: call.stateId });
    if (this.respond(call) === undefined) succeed();
  }
}

const standby = (call: AnyCall): 'refused' => {
  call.fail(failure('StandbyException', 'Operation category WRITE is not supported in state standby'));
  return 'refused';
};

function groupOf(
  nodes: readonly { server: { port: number } }[],
  clock: VirtualClock,
  more: Pick<NamenodeGroupOptions, 'onLongWait'> = {},
): NamenodeGroup {
  const settings = clientSettings(loadConfig(clientOptions, {}));
  const addresses = nodes.map(({ server }) => ({ host: '127.0.0.1', port: server.port }));
  const group = new NamenodeGroup({
    addresses,
    name: 'ns',
    user: 'alice',
    settings,
    clock,
    random: seededRandom(1),
    ...more,
  });
  cleanUps.push(() => group.close());
  return group;
}

/**
 * Waits for a call to another namenode and its response. By then, all earlier messages have arrived, however slow the
 * network of a busy machine is.
 */
async function networkTurns(): Promise<() => Promise<unknown>> {
  const { server } = await Namenode.start();
  const otherClient = new ReconnectingRpcClient(
    {
      host: '127.0.0.1',
      port: server.port,
      user: 'witness',
      protocol: protocols.client,
      identity: new RpcClientIdentity(seededRandom(2)),
      clock: new VirtualClock(),
    },
    { firstMs: 0, maxMs: 0 },
  );
  cleanUps.push(() => otherClient.close());
  return () => callAsync(otherClient, protocols.client, 'getFileInfo', { src: '/' });
}

/** Moves the clock until the promise is done. Returns how many virtual ms that took. */
async function passing<T>(
  clock: VirtualClock,
  promise: Promise<T>,
  stepMs = 10,
): Promise<{ value: T; tookMs: number }> {
  const turn = await networkTurns();
  const startMs = clock.monotonicMs();
  let settled = false;
  const done = promise.finally(() => {
    settled = true;
  });
  done.catch(() => undefined);
  for (let turns = 0; !settled; turns++) {
    await turn();
    if (turns > 5) clock.advance(stepMs);
  }
  return { value: await done, tookMs: clock.monotonicMs() - startMs };
}

const erase = { src: '/a', recursive: false };

test('a call skips standby namenodes without a pause and keeps its id; the next call skips none', async () => {
  const clock = new VirtualClock();
  const nodes = [await Namenode.start(), await Namenode.start(), await Namenode.start()];
  nodes[0]!.respond = standby;
  nodes[1]!.respond = standby;
  const group = groupOf(nodes, clock);
  assert.deepEqual(await group.call('delete', erase), { result: true });
  const tries = nodes.map(({ seen }) => seen[0]!);
  assert.deepEqual(
    tries.map(({ retryCount }) => retryCount),
    [0, 1, 2],
  );
  assert.equal(new Set(tries.map(({ callId }) => callId)).size, 1);
  await group.call('delete', erase);
  assert.deepEqual(
    nodes.map(({ seen }) => seen.length),
    [1, 1, 2],
  );
});

test('when all namenodes are in standby, the pauses get longer and the call fails in the end', async () => {
  const clock = new VirtualClock();
  const nodes = [await Namenode.start(), await Namenode.start()];
  for (const node of nodes) node.respond = standby;
  const { value, tookMs } = await passing(clock, groupOf(nodes, clock).attempt('delete', erase));
  assert.equal((value as { code: string }).code, 'StandbyException');
  assert.ok(nodes[0]!.seen.length >= 8, `${nodes[0]!.seen.length} attempts`);
  assert.ok(tookMs > 10_000 && tookMs < 120_000, `${tookMs} ms`);
});

test('a call whose response was lost is repeated with the same id', async () => {
  const clock = new VirtualClock();
  const node = await Namenode.start();
  const group = groupOf([node], clock);
  await group.call('getFileInfo', { src: '/' });
  let lost = false;
  node.respond = (call) => {
    if (lost) return undefined;
    lost = true;
    // A request that cannot be read makes the server close the connection, like a crash.
    call.fail(failure('EOFException', 'lost'));
    return 'refused';
  };
  const { value } = await passing(clock, group.call('delete', erase));
  assert.deepEqual(value, { result: true });
  const [, first, second] = node.seen;
  assert.equal(first!.callId, second!.callId);
  assert.deepEqual([first!.retryCount, second!.retryCount], [0, 1]);
});

test('the client waits a few seconds for a single namenode that does not run', async () => {
  const clock = new VirtualClock();
  const node = await Namenode.start();
  await node.stop();
  const promise = groupOf([node], clock).call('delete', erase);
  await assert.rejects(
    passing(clock, promise).then(({ value }) => value),
    (error: unknown) => error instanceof FailureError && error.failure.code === 'ConnectException',
  );
  assert.ok(clock.monotonicMs() > 3000 && clock.monotonicMs() < 30_000, `${clock.monotonicMs()} ms`);
});

test('the user is notified once that a call waits for a long time', async () => {
  const clock = new VirtualClock();
  const node = await Namenode.start();
  let notifications = 0;
  const group = groupOf([node], clock, { onLongWait: () => notifications++ });
  await passing(clock, group.call('delete', erase));
  assert.equal(notifications, 0);
  await node.stop();
  for (let call = 0; call < 2; call++) await passing(clock, group.attempt('delete', erase));
  assert.equal(notifications, 1);
});

test('a call is repeated after a retriable refusal; in the end its cause is thrown', async () => {
  const clock = new VirtualClock();
  const node = await Namenode.start();
  const group = groupOf([node], clock);
  let left = 3;
  const safeMode = wrapAsRetriable(failure('SafeModeException', 'Cannot delete /a. Name node is in safe mode.'));
  node.respond = (call) => {
    if (left-- <= 0) return undefined;
    call.fail(safeMode);
    return 'refused';
  };
  const { value, tookMs } = await passing(clock, group.call('delete', erase));
  assert.deepEqual(value, { result: true });
  assert.ok(tookMs < 2000, `${tookMs} ms`);
  left = 1e9;
  const refused = await passing(clock, group.attempt('delete', erase));
  assert.equal((refused.value as { code: string }).code, 'SafeModeException');
  assert.ok(refused.tookMs < 10_000, `${refused.tookMs} ms`);
});

test('a call for an open file outlasts 90 s without a leader and 90 s of safe mode', async () => {
  const clock = new VirtualClock();
  const nodes = [await Namenode.start(), await Namenode.start(), await Namenode.start()];
  for (const node of nodes) {
    node.respond = (call) => {
      if (clock.monotonicMs() < 90_000) return standby(call);
      if (clock.monotonicMs() > 180_000) return undefined;
      call.fail(wrapAsRetriable(failure('SafeModeException', 'Name node is in safe mode.')));
      return 'refused';
    };
  }
  const { value } = await passing(clock, groupOf(nodes, clock).forOpenFile.call('delete', erase), 200);
  assert.deepEqual(value, { result: true });
});

test('a call that the file system refused is not repeated', async () => {
  const node = await Namenode.start();
  node.respond = (call) => {
    call.fail(failure('AccessControlException', 'Permission denied: user=alice'));
    return 'refused';
  };
  const group = groupOf([node], new VirtualClock());
  await assert.rejects(group.call('delete', erase), /Permission denied: user=alice/);
  assert.equal(node.seen.length, 1);
});

test('after a response, the client sends its state id to every namenode', async () => {
  const nodes = [await Namenode.start(), await Namenode.start()];
  const group = groupOf(nodes, new VirtualClock());
  nodes[0]!.stateId = 41;
  await group.call('delete', erase);
  nodes[0]!.respond = standby;
  await group.call('delete', erase);
  assert.ok(nodes[0]!.seen[0]!.stateId < 0);
  assert.equal(nodes[1]!.seen[0]!.stateId, 41);
});

test('a nameservice refers to its namenodes, anything else is a host and port', () => {
  const config = loadConfig(clientOptions, {
    properties: {
      'dfs.nameservices': 'big',
      'dfs.ha.namenodes.big': 'n1,n2',
      'dfs.namenode.rpc-address.big.n1': 'one:9000',
      'dfs.namenode.rpc-address.big.n2': 'two:9001',
    },
  });
  assert.deepEqual(namenodesOf('big', config), [
    { host: 'one', port: 9000 },
    { host: 'two', port: 9001 },
  ]);
  assert.deepEqual(namenodesOf('other', config), [{ host: 'other', port: 8020 }]);
  assert.deepEqual(
    namenodesWithFallbacks('two:9001', config),
    [...namenodesOf('big', config)].reverse(),
    'first the namenode that was named, then the others',
  );
  assert.deepEqual(namenodesWithFallbacks('big', config), namenodesOf('big', config));
  assert.deepEqual(namenodesWithFallbacks('two:1', config), [{ host: 'two', port: 1 }]);
  assert.deepEqual(namenodesOf('[::1]:99', config), [{ host: '::1', port: 99 }]);
  assert.deepEqual(
    ['big', 'one:9000', 'two:9001', 'two:1', 'other', 'elsewhere:9000'].map((each) =>
      isConfiguredAuthority(each, config),
    ),
    [true, true, true, false, false, false],
  );
  const lone = loadConfig(clientOptions, { properties: { 'fs.defaultFS': 'hdfs://nn/' } });
  assert.deepEqual(
    [defaultFsAuthority(lone), isConfiguredAuthority('nn:8020', lone), isConfiguredAuthority('nn:8021', lone)],
    ['nn', true, false],
  );
});

test('a call fails over from a namenode that hangs and keeps its id, but it stays with a slow one', async () => {
  const clock = new VirtualClock();
  const nodes = [await Namenode.start(), await Namenode.start()];
  let slow: AnyCall | undefined;
  nodes[0]!.respond = (call) => {
    slow = call;
    return 'answered';
  };
  const group = groupOf(nodes, clock);
  const pendingCall = group.call('delete', erase);
  clock.setTimer(30_000, () => (slow as RpcCall<{ result: boolean }> | undefined)?.reply({ result: true }));
  const { tookMs: waitedMs } = await passing(clock, pendingCall);
  assert.ok(waitedMs >= 20_000, String(waitedMs));
  assert.equal(nodes[1]!.seen.length, 0);

  nodes[0]!.hangs = true;
  const { value, tookMs } = await passing(clock, group.call('delete', erase));
  assert.deepEqual(value, { result: true });
  assert.ok(tookMs >= 4000 && tookMs < 5000, String(tookMs));
  assert.equal(nodes[0]!.seen[1]!.callId, nodes[1]!.seen[0]!.callId);
  assert.equal(nodes[1]!.seen[0]!.retryCount, 1);
  assert.ok((await passing(clock, group.call('delete', erase))).tookMs < 100);
});

test('a call fails over from a namenode that hangs as soon as another one leads', async () => {
  const clock = new VirtualClock();
  const nodes = [await Namenode.start(), await Namenode.start(), await Namenode.start()];
  nodes[0]!.respond = () => 'answered';
  nodes[0]!.hangs = true;
  clock.setTimer(700, () => (nodes[2]!.role = HAServiceStateProto.ACTIVE));
  const { value, tookMs } = await passing(clock, groupOf(nodes, clock).call('delete', erase));
  assert.deepEqual(value, { result: true });
  assert.ok(tookMs >= 700 && tookMs < 2000, String(tookMs));
  assert.deepEqual(
    nodes.map(({ seen }) => seen.length),
    [1, 0, 1],
  );
});

test('a cancelled call is not retried, and does not wait for the end of its pause', async () => {
  const nodes = [await Namenode.start(), await Namenode.start()];
  for (const node of nodes) node.respond = standby;
  const stop = new AbortController();
  const result = groupOf(nodes, new VirtualClock()).call('delete', erase, stop.signal);
  const turn = await networkTurns();
  while (nodes[1]!.seen.length === 0) await turn();
  await turn();
  stop.abort();
  await assert.rejects(result, /delete was cancelled/);
  assert.deepEqual([nodes[0]!.seen.length, nodes[1]!.seen.length], [1, 1]);
});

test('a call that is cancelled while it connects is never sent, and one in flight gets its response', async () => {
  const node = await Namenode.start();
  const group = groupOf([node], new VirtualClock());
  const [early, late] = [new AbortController(), new AbortController()];
  const unsent = group.call('delete', erase, early.signal);
  early.abort();
  await assert.rejects(unsent, /delete was cancelled/);
  node.respond = () => void late.abort();
  assert.deepEqual(await group.call('delete', erase, late.signal), { result: true });
  assert.equal(node.seen.length, 1);
});
