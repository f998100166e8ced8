import { userInfo } from 'node:os';
import { isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { type FsPermissionProto, type HdfsFileStatusProto, permissionWithFlags } from '@rfs/protocol/messages';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { type DifferentialCall, SUPERUSER_PLACEHOLDER } from './steps.js';

/** In ms. A later time was set by the clock, not by a setTimes call of the run. */
const SET_TIMES_END = 1_000_000;

/** One of the two namenodes, with a connection for each user. */
export class ComparedNamenode {
  private readonly host: string;
  private readonly port: number;
  private readonly isApache: boolean;
  private readonly clients = new Map<string, ReconnectingRpcClient>();

  /** `rpc` is host:port. */
  constructor(rpc: string, system: 'rfs' | 'apache') {
    const [host, port] = rpc.split(':') as [string, string];
    this.host = host;
    this.port = Number(port);
    this.isApache = system === 'apache';
  }

  /**
   * The answer to a step in the directory `root`, as text. Equal texts mean that the answers do not differ in anything
   * that matters.
   */
  async answer(step: DifferentialCall, root: string): Promise<string> {
    const request = replaceTexts(step.request, (text) => text.replaceAll('@', root));
    const reply = await callAsync(this.client(step.user), protocols.client, step.name, request as never);
    const text = isFailure(reply) ? `${reply.code}: ${reply.message.split('\n')[0]}` : comparable(reply, this.isApache);
    return text.replaceAll(root, '@');
  }

  close(): void {
    for (const client of this.clients.values()) client.close();
  }

  private client(user: string): ReconnectingRpcClient {
    let client = this.clients.get(user);
    if (client === undefined) {
      client = new ReconnectingRpcClient(
        {
          host: this.host,
          port: this.port,
          user: user === SUPERUSER_PLACEHOLDER ? userInfo().username : user,
          protocol: protocols.client,
          identity: new RpcClientIdentity(systemRandom()),
          clock: systemClock,
        },
        { firstMs: 0, maxMs: 0 },
      );
      this.clients.set(user, client);
    }
    return client;
  }
}

/** Replaces every string in the value. */
function replaceTexts(value: unknown, replace: (text: string) => string): unknown {
  if (typeof value === 'string') return replace(value);
  if (Array.isArray(value)) return value.map((each) => replaceTexts(each, replace));
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, replaceTexts(each, replace)]));
}

/** Java treats bytes above 127 as negative. So Apache lists such names first, and rfs lists them last. */
function byName(a: HdfsFileStatusProto, b: HdfsFileStatusProto): number {
  return Buffer.compare(a.path, b.path);
}

/** An answer as JSON, without ids and without the times at which something happened. */
function comparable(reply: object, isApache: boolean): string {
  return JSON.stringify(reply, function (this: { flags?: number }, name, value: unknown) {
    // Ids differ between clusters, and Hadoop's client ignores the fields that only rfs sends.
    if (/^fileId$|^rfs[A-Z]|^dirId$|^parentFullPath$|^snapshotID$/.test(name)) return undefined;
    if (/[tT]ime$/.test(name) && typeof value === 'number') return value > SET_TIMES_END ? 'now' : value;
    // rfs must also have the flags in the permission, for Hadoop 2's clients. Apache Hadoop 3 omits them there.
    if (isApache && name === 'permission' && value !== undefined)
      return { perm: permissionWithFlags((value as FsPermissionProto).perm, this.flags ?? 0) };
    if (name === 'partialListing') return [...(value as HdfsFileStatusProto[])].sort(byName);
    return value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : value;
  });
}
