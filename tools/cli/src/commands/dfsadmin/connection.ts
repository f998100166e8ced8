import { resolve } from 'node:path';
import { hdfsAuthority } from '@rfs/base/address';
import type { Address, Config } from '@rfs/base/config';
import { orThrow } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { NamenodeConnector } from '@rfs/client/data-movement';
import { HttpClient, type NamenodeHttpContext } from '@rfs/client/http';
import { isNameservice, NamenodeGroup, namenodesOf } from '@rfs/client/namenodes';
import { type ClientSettings, clientSettings } from '@rfs/client/settings';
import type { Credentials } from '@rfs/protocol/rpc';
import {
  callAsync,
  type MessageOf,
  type Protocol,
  protocols,
  ReconnectingRpcClient,
  RpcClientIdentity,
  type RpcMethodSet,
} from '@rfs/protocol/rpc';
import type { Command, CommandContext } from '../../contract/index.js';
import { clientConfig, type GenericOptions, takeGenericOptions } from '../../hadoop/index.js';
import { createCommand, UsageError, waitingForNamenodesMessage } from '../../options/index.js';
import { FsShellEnvironment } from '../fs/environment.js';
import type { FileSystemRegistry } from '../fs/filesystems/registry.js';
import { parsePathUri, toAbsolutePath } from '../fs/model/path.js';
import { parseHostAndPort } from './text/args.js';

/** One namenode of the filesystem, which can be called directly. */
export interface NamenodeEndpoint {
  readonly address: Address;
  readonly calls: NamenodeGroup;
}

type DatanodeMethods = typeof protocols.clientDatanode.methods;

/**
 * The cluster that the configuration or `-fs` names, with the calls of an operator. If the default filesystem is not
 * HDFS, whatever needs it throws UsageError. Paths with a scheme, and the addresses of daemons, work without it.
 */
export class DfsAdminClient {
  readonly config: Config;
  /** The absolute path of a local file that the user has typed. */
  readonly localPath: (word: string) => string;
  private readonly defaultFs: string;
  private readonly user: string;
  private readonly credentials: Credentials;
  private readonly settings: ClientSettings;
  private readonly printNotice: (text: string) => void;
  private readonly identity = new RpcClientIdentity(systemRandom());
  private readonly environment: FsShellEnvironment;
  private readonly groups = new Map<string, NamenodeGroup>();
  private readonly open: { close(): void }[] = [];
  private http: HttpClient | undefined;

  /** Throws UsageError and ConfigError. It does not connect yet. */
  constructor(generic: GenericOptions, context: CommandContext) {
    const found = clientConfig(generic, context);
    const { config, user, credentials, defaultFs } = found;
    this.localPath = (word) => resolve(context.workingDirectory, word);
    this.config = config;
    this.defaultFs = defaultFs;
    this.user = user;
    this.credentials = credentials;
    this.settings = clientSettings(config);
    this.printNotice = (text) => context.terminal.err(text);
    this.environment = new FsShellEnvironment(found, {
      ...context,
      clock: systemClock,
      random: systemRandom(),
      printNotice: this.printNotice,
    });
    this.open.push(this.environment);
  }

  /** All namenodes as a group. Calls go to the active one. */
  get namenodes(): NamenodeGroup {
    return this.namenodesOf(this.authority);
  }

  /** The individual namenodes. */
  get members(): readonly NamenodeEndpoint[] {
    return namenodesOf(this.authority, this.config).map((address) => ({
      address,
      calls: this.isNameservice ? this.group(this.authority, [address]) : this.namenodes,
    }));
  }

  /** False when the filesystem is given by the address of one namenode (`HAUtilClient.isLogicalUri`). */
  get isNameservice(): boolean {
    return isNameservice(this.authority, this.config);
  }

  /** The URI of the filesystem, such as hdfs://host:port. */
  get uri(): string {
    return `hdfs://${this.authority}`;
  }

  /** For the HTTP ports of the namenodes. */
  get web(): NamenodeHttpContext {
    const { authority, config, user, credentials } = this;
    this.http ??= new HttpClient({ authority, config, user, credentials });
    return { authority, http: this.http };
  }

  private get authority(): string {
    const authority = hdfsAuthority(this.defaultFs);
    if (authority === undefined) throw new UsageError(`FileSystem ${this.defaultFs} is not an HDFS file system`);
    return authority;
  }

  /** The filesystems for paths on the command line. */
  get systems(): FileSystemRegistry {
    return this.environment.systems;
  }

  /** The namenodes of the filesystem that a path belongs to. */
  namenodesOf(authority: string): NamenodeGroup {
    const known = this.groups.get(authority) ?? this.group(authority, namenodesOf(authority, this.config));
    this.groups.set(authority, known);
    return known;
  }

  /**
   * Parses a path that the user has typed. Returns the path in HDFS and the calls to its namenodes. Throws UsageError.
   */
  at(word: string): { readonly path: string; readonly calls: NamenodeGroup } {
    const { scheme = 'hdfs', authority, path } = parsePathUri(word);
    if (scheme !== 'hdfs') throw new UsageError(`FileSystem ${scheme}:/// is not an HDFS file system`);
    const calls = authority ? this.namenodesOf(authority) : this.namenodes;
    return { path: toAbsolutePath(path, `${this.settings.homePrefix}/${this.user}`), calls };
  }

  /** The connector for moving the data below a path that the user has typed. Throws UsageError. */
  connector(word: string): NamenodeConnector {
    const { config, user, credentials } = this;
    const authority = parsePathUri(word).authority || this.authority;
    const connector = new NamenodeConnector(authority, { config, user, credentials }, systemClock, systemRandom());
    this.open.push(connector);
    return connector;
  }

  /**
   * Calls a datanode (ClientDatanodeProtocol). `address` is the `host:port` of its RPC port. Throws UsageError and
   * FailureError.
   */
  datanode<Name extends keyof DatanodeMethods & string>(
    address: string,
    method: Name,
    request: MessageOf<DatanodeMethods[Name]['request']>,
  ): Promise<MessageOf<DatanodeMethods[Name]['response']>> {
    return this.callServer(protocols.clientDatanode, parseHostAndPort(address), method, request);
  }

  /** Calls the server at an address. Throws FailureError. */
  async callServer<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    { host, port }: Address,
    method: Name,
    request: MessageOf<Methods[Name]['request']>,
  ): Promise<MessageOf<Methods[Name]['response']>> {
    const { user, credentials, identity, settings } = this;
    const { connectTimeoutMs, callTimeoutMs, pingMs } = settings;
    const timing = { connectTimeoutMs, callTimeoutMs, pingMs };
    const client = new ReconnectingRpcClient({
      host,
      port,
      user,
      credentials,
      protocol,
      identity,
      clock: systemClock,
      ...timing,
    });
    this.open.push(client);
    return orThrow(await callAsync(client, protocol, method, request));
  }

  close(): void {
    for (const each of this.open) each.close();
  }

  private group(name: string, addresses: readonly Address[]): NamenodeGroup {
    const group = new NamenodeGroup({
      addresses,
      name,
      user: this.user,
      credentials: this.credentials,
      settings: this.settings,
      clock: systemClock,
      random: systemRandom(),
      onLongWait: () => this.printNotice(waitingForNamenodesMessage(name)),
    });
    this.open.push(group);
    return group;
  }
}

/** A command with Hadoop's generic options. The client that `connect` returns is closed when the command ends. */
export function createClusterCommand(
  name: string,
  run: (generic: GenericOptions, context: CommandContext, connect: () => DfsAdminClient) => Promise<number>,
): Command {
  return createCommand(name, async (args, context) => {
    const generic = takeGenericOptions(args);
    let admin: DfsAdminClient | undefined;
    return run(generic, context, () => (admin ??= new DfsAdminClient(generic, context))).finally(() => admin?.close());
  });
}
