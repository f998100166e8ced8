import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { LogIndex, Term } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { findFreePort } from '@rfs/base/network';
import { seededRandom, systemClock } from '@rfs/base/system';
import { ClusterSecret, ProtocolTable, RpcClientIdentity, RpcServer } from '@rfs/protocol/rpc';
import type { RaftMessage } from '../raft/index.js';
import { addMemberProtocols, type MemberProtocolDeps } from './handlers.js';
import { PeerLinks } from './links.js';
import { peerProtocol } from './protocol.js';

const SECRET = new ClusterSecret('1'.repeat(32));

/** A member's server on its own port. It records what it receives. */
class PeerServer {
  readonly received: RaftMessage[] = [];
  readonly warnings: string[] = [];
  readonly server: RpcServer;
  private onMessage: () => void = () => undefined;

  private constructor(table: ProtocolTable, server: RpcServer, clusterId: string) {
    this.server = server;
    const services = {
      replicator: {
        receiveAll: (messages: readonly RaftMessage[]) => this.take(messages),
        retention: { onReport: () => undefined },
      },
      group: { self: 2 },
      links: { onHandshake: () => undefined },
      membershipManager: {},
      clusterId: () => clusterId,
    };
    const log = { ...silentLogger, warn: (message: string) => this.warnings.push(message) };
    addMemberProtocols(table, services as unknown as MemberProtocolDeps, log);
  }

  static async open(t: TestContext, clusterId: string, port = 0): Promise<PeerServer> {
    const table = new ProtocolTable();
    const server = await new Promise<RpcServer | Error>((done) =>
      RpcServer.listen({ host: '127.0.0.1', port, table, clock: systemClock, secret: SECRET }, done),
    );
    assert.ok(server instanceof RpcServer, String(server));
    t.after(() => new Promise<void>((done) => server.close(done)));
    return new PeerServer(table, server, clusterId);
  }

  /** Resolves when `count` messages have arrived. */
  async has(count: number): Promise<void> {
    while (this.received.length < count) {
      await new Promise<void>((resolve) => {
        this.onMessage = resolve;
      });
    }
  }

  private take(messages: readonly RaftMessage[]): void {
    this.received.push(...messages);
    this.onMessage();
  }
}

function linksTo(
  t: TestContext,
  port: number,
  warn: (message: string) => void = () => undefined,
  lost: (id: number) => void = () => undefined,
): PeerLinks {
  const clock = { tickMs: 50, electionTicks: 10, leaseTicks: 10, heartbeatTicks: 1, cacheBytes: 0 };
  const links = new PeerLinks(clock, {
    self: () => 1,
    clusterId: () => 'CID-a',
    incarnationId: () => undefined,
    durableIndexReport: () => ({ durable: 0 as LogIndex, groupDurable: undefined }),
    user: 'rfs',
    secret: SECRET,
    identity: new RpcClientIdentity(seededRandom(1)),
    clock: systemClock,
    log: { ...silentLogger, warn },
    stuckMs: 2000,
    lost,
  });
  t.after(() => links.close());
  const member = { id: 2, name: 'n2', role: 'namenode' as const, rpc: '', http: '', peer: `127.0.0.1:${port}` };
  links.follow({ members: [member], lastId: 2 });
  return links;
}

const heartbeat = (readContext: number): RaftMessage => ({
  type: 'heartbeat',
  commitTerm: 0 as Term,
  from: 1,
  to: 2,
  term: 1 as Term,
  commit: 0 as LogIndex,
  readContext,
});

test('messages arrive in the order they were sent, also those sent before the connection was open', async (t) => {
  const services = await PeerServer.open(t, 'CID-a');
  const links = linksTo(t, services.server.port);
  links.send([heartbeat(1), heartbeat(2)]);
  await services.has(2);
  links.send([heartbeat(3)]);
  links.send([heartbeat(4)]);
  await services.has(4);
  assert.deepEqual(
    services.received.map((message) => message.type === 'heartbeat' && message.readContext),
    [1, 2, 3, 4],
  );
});

test('only a few of many message batches to a Raft peer request an RPC response', async (t) => {
  let taken = 0;
  let noReply = 0;
  let allTaken: () => void = () => undefined;
  const all = new Promise<void>((resolve) => {
    allTaken = resolve;
  });
  const count = 1000;
  const table = new ProtocolTable().add(peerProtocol, {
    handshake: (call) => call.reply({}),
    deliver: (call, request) => {
      taken += request.messages.length;
      if (request.noReply === true) noReply++;
      if (request.noReply === true) call.end();
      else call.reply({});
      if (taken === count) allTaken();
    },
  });
  const server = await new Promise<RpcServer | Error>((done) =>
    RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock: systemClock, secret: SECRET }, done),
  );
  assert.ok(server instanceof RpcServer, String(server));
  t.after(() => new Promise<void>((done) => server.close(done)));
  const links = linksTo(t, server.port);
  links.send([heartbeat(1)]);
  while (taken === 0) await new Promise<void>((resolve) => setImmediate(resolve));
  for (let i = 2; i <= count; i++) links.send([heartbeat(i)]);
  await all;
  assert.ok(noReply > count / 2, `${noReply} of ${count}`);
  assert.ok(noReply < count, 'at least one');
});

test('a member that the log does not contain yet gets responses after it has done the handshake with this node', async (t) => {
  const services = await PeerServer.open(t, 'CID-a');
  const address = `127.0.0.1:${services.server.port}`;
  const links = linksTo(t, 1);
  const old = { members: [], lastId: 1 };
  links.follow({ members: [], lastId: 2 });
  links.follow(old);
  links.onHandshake(2, undefined);
  assert.equal(links.addressOf(2), undefined, 'its port is not open yet');
  links.onHandshake(2, address);
  links.follow(old);
  links.send([heartbeat(1)]);
  await services.has(1);
  links.follow({ members: [], lastId: 2 });
  links.onHandshake(2, address);
  assert.equal(links.addressOf(2), undefined, 'now the log says that it was removed');
});

test('a member is called at the address of its handshake, even if the log still has an older one', async (t) => {
  const services = await PeerServer.open(t, 'CID-a');
  const links = linksTo(t, 1);
  const address = `127.0.0.1:${services.server.port}`;
  links.onHandshake(2, address);
  const member = { id: 2, name: 'n2', role: 'namenode' as const, rpc: '', http: '', peer: '127.0.0.1:2' };
  links.follow({ members: [member], lastId: 2 });
  assert.equal(links.addressOf(2), address);
  links.send([heartbeat(1)]);
  await services.has(1);
});

test('a member of another cluster is refused, and both log it', async (t) => {
  const services = await PeerServer.open(t, 'CID-b');
  const lastWarning = new Promise<string>((resolve) => {
    linksTo(t, services.server.port, resolve).send([heartbeat(1)]);
  });
  assert.match(await lastWarning, /refuses the connection/);
  assert.deepEqual(services.received, []);
  assert.match(services.warnings[0] ?? '', /another group/);
});

test('a member that was unreachable is connected again', async (t) => {
  const port = await findFreePort();
  const first = await PeerServer.open(t, 'CID-a', port);
  const links = linksTo(t, port);
  links.send([heartbeat(1)]);
  await first.has(1);
  await new Promise<void>((done) => first.server.close(done));
  const second = await PeerServer.open(t, 'CID-a', port);
  const repeating = setInterval(() => links.send([heartbeat(2)]), 20);
  await second.has(1);
  clearInterval(repeating);
});

test('the end of a member’s process is noticed at once', async (t) => {
  const services = await PeerServer.open(t, 'CID-a');
  const lost = new Promise<number>((resolve) => {
    linksTo(t, services.server.port, undefined, resolve).send([heartbeat(1)]);
  });
  await services.has(1);
  await new Promise<void>((done) => services.server.close(done));
  assert.equal(await lost, 2);
});
