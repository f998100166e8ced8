import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { callAsync, protocols, type ReconnectingRpcClient } from '@rfs/protocol/rpc';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { dfsClientOf, type ProcessCluster, rpcClientOf } from '../cluster/index.js';
import { S3Fuzzer } from '../fuzz/index.js';

export const GREEDY_USER_NAME = 'eve';
export const GREEDY_USER_HOME = '/eve';
/** Her quota of names is enough for one path of the greatest depth. */
export const GREEDY_USER_QUOTA = { names: 1100, bytes: 1 << 30 };

const PHASE_MS = 20_000;
const MAX_DEPTH = 990;
const ATTRIBUTE = Buffer.alloc(16_000, 1);
const LARGE_FILE = `${GREEDY_USER_HOME}/large`;
/** The directory that keeps the most attributes that an inode can have. */
const HEAVY = `${GREEDY_USER_HOME}/heavy`;
/** She holds so many connections whose responses she never reads. */
const HELD_CONNECTIONS = 400;
const masked = { perm: 0o755 };

const PAGES = [
  `/fsck?path=${GREEDY_USER_HOME}&files=1&blocks=1&locations=1`,
  `/api/v1/export?path=${GREEDY_USER_HOME}&table=directories&format=jsonl`,
  `/api/v1/space?path=${GREEDY_USER_HOME}`,
  `/api/v1/deleted?path=${GREEDY_USER_HOME}`,
  `/events?path=${GREEDY_USER_HOME}`,
  '/api/v1/updates?',
  `/webhdfs/v1${HEAVY}?op=GETXATTRS&encoding=hex`,
  `/webhdfs/v1${GREEDY_USER_HOME}?op=GETCONTENTSUMMARY`,
];

/** An ordinary user who consumes as much as she can: with deep paths, large attributes and responses that she never reads. */
export class GreedyUser {
  /** By action or method: how often it was done, and how often it was refused. */
  readonly counts = new Map<string, { done: number; refused: number }>();
  private readonly cluster: ProcessCluster;
  private readonly random: Random;
  private readonly dfs: DfsClient;
  private readonly callers: ReconnectingRpcClient[];
  private readonly held: Socket[] = [];
  private readonly unreadRpc: Socket[] = [];
  private s3: S3Fuzzer | undefined;

  constructor(cluster: ProcessCluster, random: Random) {
    this.cluster = cluster;
    this.random = random;
    this.dfs = dfsClientOf(cluster, cluster.rpc, GREEDY_USER_NAME);
    this.callers = cluster.description.namenodes.map(({ rpc }) => rpcClientOf(cluster, rpc, GREEDY_USER_NAME));
  }

  /**
   * Plays until `isOver` returns true. In each phase she repeats some of her actions, all at the same time. With all of them, her own
   * unread responses would hold back her changes.
   */
  async play(isOver: () => boolean): Promise<void> {
    await this.prepare();
    const changes = [this.churnAttributes, this.churnDeepTree];
    const actions = [...changes, this.readDeepPaths, this.leaveRpcUnread, this.leaveHttpUnread, this.occupyPorts];
    for (let phase = 0; !isOver(); phase++) {
      const chosen = phase === 0 ? actions : phase % 2 === 1 ? changes : actions.filter(() => this.random.below(3) > 0);
      const endMs = systemClock.monotonicMs() + PHASE_MS;
      const repeat = async (action: () => Promise<void>) => {
        while (!isOver() && systemClock.monotonicMs() < endMs) await action.call(this);
      };
      await Promise.all(chosen.map(repeat));
      for (const socket of this.unreadRpc.splice(0)) socket.destroy();
    }
  }

  close(): void {
    for (const each of this.held) each.destroy();
    for (const caller of [...this.callers, this.dfs]) caller.close();
  }

  private async prepare(): Promise<void> {
    const out = await this.dfs.create(LARGE_FILE);
    await out.write(Buffer.alloc(32 << 20));
    await out.close();
    await this.fill(HEAVY);
    const { accessKeyId, secretKey } = await this.dfs.s3Keys.create();
    this.s3 = new S3Fuzzer(accessKeyId, secretKey, systemClock);
  }

  private async churnAttributes(): Promise<void> {
    const src = `${GREEDY_USER_HOME}/d${this.random.below(8)}`;
    await this.fill(src);
    await this.call('delete', { src, recursive: true });
  }

  private async churnDeepTree(): Promise<void> {
    await this.call('mkdirs', { src: this.deepPath(), masked, createParent: true });
    if (this.random.below(4) > 0) return;
    await this.call('rename', { src: `${GREEDY_USER_HOME}/deep`, dst: `${GREEDY_USER_HOME}/moved` });
    await this.call('delete', { src: `${GREEDY_USER_HOME}/moved`, recursive: true });
  }

  private async readDeepPaths(): Promise<void> {
    const reads = Array.from({ length: 50 }, () => [
      this.call('getFileInfo', { src: this.deepPath() }),
      this.call('checkAccess', { path: this.deepPath(), mode: 7 }),
    ]);
    await Promise.all([...reads.flat(), this.call('getContentSummary', { path: GREEDY_USER_HOME })]);
  }

  /** Sends calls with large responses through a proxy that forwards nothing back. */
  private async leaveRpcUnread(): Promise<void> {
    const upstream = this.hold('unread RPC', this.pick(this.cluster.description.namenodes).rpc);
    this.unreadRpc.push(upstream);
    const proxy = createServer((socket) => socket.on('error', () => upstream.destroy()).pipe(upstream));
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const caller = rpcClientOf(
      this.cluster,
      `127.0.0.1:${(proxy.address() as { port: number }).port}`,
      GREEDY_USER_NAME,
    );
    for (let count = 0; count < 200; count++)
      void callAsync(caller, protocols.client, 'getXAttrs', { src: HEAVY, xAttrs: [] });
    await sleep(1000);
    proxy.close();
    caller.close();
  }

  private async leaveHttpUnread(): Promise<void> {
    const { namenodes, datanodes, s3 } = this.cluster.description;
    const get = (name: string, address: string, target: string) =>
      this.hold(name, address).write(
        `GET ${target}&user.name=${GREEDY_USER_NAME} HTTP/1.1\r\nHost: ${address}\r\n\r\n`.repeat(4),
      );
    get('unread page', this.pick(namenodes).http, this.pick(PAGES));
    get(
      'unread WebHDFS',
      this.pick(datanodes).http,
      `/webhdfs/v1${LARGE_FILE}?op=OPEN&namenoderpcaddress=${this.cluster.rpc}`,
    );
    const request = this.s3?.signed({ method: 'GET', path: LARGE_FILE }) ?? [];
    this.hold('unread S3', new URL(s3?.endpoint ?? '').host).write(`${request.join('\r\n')}\r\n\r\n`);
    await sleep(200);
  }

  /** Begins a message on any port, and never completes it. */
  private async occupyPorts(): Promise<void> {
    const addresses = JSON.stringify(this.cluster.description).match(/127\.0\.0\.1:\d+/g) ?? [];
    this.hold('incomplete message', this.pick(addresses)).write(
      this.pick(['hrpc\x09\0\0\x7f', 'GET / HTTP/1.1\r\n', '\0\x1c\x51', 'PRI * ']),
    );
    await sleep(100);
  }

  private async fill(src: string): Promise<void> {
    await this.call('mkdirs', { src, masked, createParent: false });
    const set = (index: number) =>
      this.call('setXAttr', { src, xAttr: { namespace: 0, name: `a${index}`, value: ATTRIBUTE }, flag: 3 });
    await Promise.all(Array.from({ length: 32 }, (_, index) => set(index)));
  }

  private deepPath(): string {
    return `${GREEDY_USER_HOME}/deep${'/abcdef'.repeat(1 + this.random.below(MAX_DEPTH))}`;
  }

  private async call<M extends ClientMethod>(method: M, request: RequestOf<M>): Promise<void> {
    const isRefused = isFailure(await callAsync(this.pick(this.callers), protocols.client, method, request as never));
    this.count(method, isRefused);
    // A namenode may have closed her connection, and a refusal without any wait would spin.
    if (isRefused) await sleep(10);
  }

  /** Opens a connection that is never read. The oldest one is closed for it. */
  private hold(name: string, address: string): Socket {
    const [host, port] = address.split(':') as [string, string];
    const socket = connect(Number(port), host).pause();
    socket.on('error', () => this.count(name, true));
    this.count(name, false);
    if (this.held.push(socket) > HELD_CONNECTIONS) this.held.shift()?.destroy();
    return socket;
  }

  private count(name: string, isRefused: boolean): void {
    const counts = this.counts.get(name) ?? { done: 0, refused: 0 };
    counts[isRefused ? 'refused' : 'done']++;
    this.counts.set(name, counts);
  }

  private pick<Item>(items: readonly Item[]): Item {
    return items[this.random.below(items.length)] as Item;
  }
}
