import assert from 'node:assert/strict';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { seededRandom, systemClock } from '@rfs/base/system';
import { blockGroupId } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import {
  CreateFlagProto,
  type DatanodeInfoProto,
  type ErasureCodingPolicyProto,
  type ExtendedBlockProto,
  type HdfsFileStatusProto,
  HdfsFileStatusProto_FileType,
  type LocatedBlockProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { ProtocolTable, protocols, type RpcHandlers, RpcServer } from '@rfs/protocol/rpc';
import type { InProcessReplicas } from '../reading/index.js';
import { DfsClient } from './client.js';
import { FakeDatanode } from './fake-datanode.fixture.js';

const TOKEN = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };

interface FakeBlock {
  readonly block: ExtendedBlockProto;
  /** For a block group, by internal block. */
  nodes: (DatanodeInfoProto | undefined)[];
}

interface FakeFile {
  readonly blocks: FakeBlock[];
  readonly blockSize: number;
  readonly replication: number;
  readonly ecPolicy: ErasureCodingPolicyProto | undefined;
  /** The content version. Undefined by default, as with Apache's namenode. */
  version?: string;
  closed: boolean;
}

/** The only policy of the fake namenode. */
export const SMALL_CELL_EC_POLICY = {
  id: 64,
  name: 'RS-3-2-8k',
  schema: { codecName: 'rs', dataUnits: 3, parityUnits: 2, options: [] },
  cellSize: 8192,
};

type ClientHandlers = RpcHandlers<typeof protocols.client.methods>;

/** A namenode and datanodes in memory. They check what the client must do correctly, and can simulate faults. */
export class FakeCluster {
  readonly nodes = new Map<string, FakeDatanode>();
  readonly files = new Map<string, FakeFile>();
  /** The calls in the order in which they came, with their important arguments. */
  readonly calls: string[] = [];
  /** How many times complete() still answers that the file is not complete. */
  notYet = 0;
  private server: RpcServer | undefined;
  private nextId = 1000;
  private readonly clients: DfsClient[] = [];

  static async start(datanodes: number): Promise<FakeCluster> {
    const cluster = new FakeCluster();
    for (let n = 1; n <= datanodes; n++) await FakeDatanode.start(`dn${n}`, cluster.nodes);
    const table = new ProtocolTable().add(protocols.client, cluster.handlers());
    const server = await new Promise<RpcServer | Error>((done) =>
      RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock: systemClock }, done),
    );
    assert.ok(server instanceof RpcServer, String(server));
    cluster.server = server;
    return cluster;
  }

  /** Creates a client with small packets and short pauses. */
  client(properties: Record<string, string> = {}, localReplicas?: InProcessReplicas, clock = systemClock): DfsClient {
    const config = loadConfig(clientOptions, {
      properties: {
        'dfs.blocksize': String(64 * 1024),
        'dfs.client-write-packet-size': '4096',
        'dfs.client.retry.window.base': '1',
        'dfs.client.block.write.locateFollowingBlock.initial.delay.ms': '1',
        ...properties,
      },
    });
    const authority = `127.0.0.1:${this.server?.port}`;
    const client = new DfsClient({
      authority,
      config,
      user: 'tester',
      clock,
      random: seededRandom(1),
      localReplicas,
    });
    this.clients.push(client);
    return client;
  }

  node(name: string): FakeDatanode {
    return this.nodes.get(name)!;
  }

  /** The bytes of a file, read from the first datanode of each block. */
  bytesOf(path: string): Buffer {
    const pieces = this.files.get(path)!.blocks.map(({ block, nodes }) => {
      const stored = this.node(nodes[0]!.id.hostName).blocks.get(block.blockId) ?? Buffer.alloc(0);
      return stored.subarray(0, block.numBytes);
    });
    const all = Buffer.alloc(pieces.reduce((sum, piece) => sum + piece.length, 0));
    let at = 0;
    for (const piece of pieces) at += piece.copy(all, at);
    return all;
  }

  async stop(): Promise<void> {
    for (const client of this.clients) client.close();
    for (const node of this.nodes.values()) await node.stop();
    await new Promise<void>((resolve) => this.server?.close(resolve));
  }

  private handlers(): ClientHandlers {
    return {
      getServerDefaults: (call) =>
        call.reply({
          serverDefaults: {
            blockSize: 65536,
            bytesPerChecksum: 512,
            writePacketSize: 4096,
            replication: 3,
            fileBufferSize: 4096,
          },
        }),
      create: (call, { src, createFlag, replication, blockSize, ecPolicyName }) => {
        const overwrite = (createFlag & CreateFlagProto.OVERWRITE) !== 0;
        if (this.files.has(src) && !overwrite) {
          call.fail(failure('FileAlreadyExistsException', `${src} for client 127.0.0.1 already exists`));
          return;
        }
        const ecPolicy = ecPolicyName === undefined ? undefined : SMALL_CELL_EC_POLICY;
        this.files.set(src, { blocks: [], blockSize, replication, ecPolicy, closed: false });
        call.reply({ fs: this.status(src) });
      },
      append: (call, { src, flag }) => {
        const file = this.files.get(src)!;
        file.closed = false;
        const last = file.blocks.at(-1);
        const usable =
          last !== undefined && ((last.block.numBytes ?? 0) < file.blockSize || flag !== CreateFlagProto.APPEND);
        call.reply({ stat: this.status(src), block: usable ? this.located(src, file.blocks.length - 1) : undefined });
      },
      addBlock: (call, { src, previous, excludeNodes, favoredNodes, flags }) => {
        const excluded = excludeNodes.map(({ id }) => id.hostName);
        this.calls.push(`addBlock without ${excluded.join()}`.trim());
        if (favoredNodes.length + flags.length > 0) this.calls.push(`wishes ${favoredNodes.join()} ${flags.join()}`);
        const file = this.files.get(src)!;
        if (previous !== undefined) this.commit(file, previous);
        const nodes = [...this.nodes.values()]
          .map(({ info }) => info)
          .filter(({ id }) => !excluded.includes(id.hostName));
        const blockId = file.ecPolicy ? blockGroupId(this.nextId++) : this.nextId++;
        const block = { poolId: 'BP-1', blockId, generationStamp: 1, numBytes: 0 };
        file.blocks.push({ block, nodes: nodes.slice(0, file.ecPolicy ? 5 : file.replication) });
        call.reply({ block: this.located(src, file.blocks.length - 1) });
      },
      abandonBlock: (call, { src }) => {
        this.calls.push('abandonBlock');
        this.files.get(src)!.blocks.pop();
        call.reply({});
      },
      updateBlockForPipeline: (call, { block }) => {
        const b = { ...block, generationStamp: block.generationStamp + 1 };
        call.reply({
          block: {
            b,
            offset: 0,
            locs: [],
            corrupt: false,
            blockToken: TOKEN,
            isCached: [],
            storageTypes: [],
            storageIDs: [],
            blockTokens: [],
          },
        });
      },
      updatePipeline: (call, { newBlock, newNodes }) => {
        this.calls.push(`updatePipeline ${newNodes.map(({ hostName }) => hostName).join()}`);
        for (const { blocks } of this.files.values()) {
          const found = blocks.find(({ block }) => block.blockId === newBlock.blockId);
          if (found === undefined) continue;
          found.nodes = newNodes.map(({ hostName }) => this.nodes.get(hostName)?.info);
          found.block.generationStamp = newBlock.generationStamp;
        }
        call.reply({});
      },
      getAdditionalDatanode: (call, { src, existings, excludes }) => {
        const taken = [...existings, ...excludes].map(({ id }) => id.hostName);
        const free = [...this.nodes.values()].map(({ info }) => info).filter(({ id }) => !taken.includes(id.hostName));
        const at = this.files.get(src)!.blocks.length - 1;
        call.reply({ block: this.located(src, at, [...existings, ...free.slice(0, 1)]) });
      },
      fsync: (call, { lastBlockLength }) => {
        this.calls.push(`fsync ${lastBlockLength}`);
        call.reply({});
      },
      complete: (call, { src, last }) => {
        const file = this.files.get(src)!;
        if (last !== undefined) this.commit(file, last);
        file.closed = this.notYet-- <= 0;
        call.reply({ result: file.closed });
      },
      recoverLease: (call) => {
        this.calls.push('recoverLease');
        call.reply({ result: true });
      },
      renewLease: (call) => call.reply({}),
      reportBadBlocks: (call, { blocks }) => {
        const bad = blocks.flatMap(({ locs }) => locs.map(({ id }) => id.hostName));
        this.calls.push(`reportBadBlocks ${bad.join()}`);
        call.reply({});
      },
      getBlockLocations: (call, { src, offset, length }) => {
        const file = this.files.get(src);
        if (file === undefined) {
          call.fail(failure('FileNotFoundException', `File does not exist: ${src}`));
          return;
        }
        const all = file.blocks.map((_, index) => this.located(src, index));
        const fileLength = file.blocks.reduce((sum, { block }) => sum + (block.numBytes ?? 0), 0);
        const blocks = all.filter(
          (block) => block.offset < offset + length && block.offset + block.b.numBytes! > offset,
        );
        call.reply({
          locations: {
            fileLength,
            blocks,
            underConstruction: false,
            isLastBlockComplete: true,
            lastBlock: all.at(-1),
            ecPolicy: file.ecPolicy,
            rfsVersion: file.version,
          },
        });
      },
    };
  }

  private commit(file: FakeFile, last: ExtendedBlockProto): void {
    const found = file.blocks.find(({ block }) => block.blockId === last.blockId);
    assert.ok(found, 'the namenode knows the last block');
    assert.equal(last.generationStamp, found.block.generationStamp, 'the generation stamp of the last block');
    found.block.numBytes = last.numBytes;
  }

  private status(path: string): HdfsFileStatusProto {
    const { blockSize, replication, ecPolicy } = this.files.get(path)!;
    return {
      fileType: HdfsFileStatusProto_FileType.IS_FILE,
      path: new Uint8Array(0),
      length: 0,
      permission: { perm: 0o644 },
      owner: 'tester',
      group: 'tester',
      modification_time: 0,
      access_time: 0,
      block_replication: replication,
      blocksize: blockSize,
      fileId: 1,
      ecPolicy,
    };
  }

  private located(path: string, index: number, nodes?: DatanodeInfoProto[]): LocatedBlockProto {
    const { blocks } = this.files.get(path)!;
    const { block, nodes: own } = blocks[index]!;
    const locs = nodes ?? own.filter((node) => node !== undefined);
    const offset = blocks.slice(0, index).reduce((sum, { block: earlier }) => sum + (earlier.numBytes ?? 0), 0);
    return {
      b: { ...block },
      offset,
      locs,
      corrupt: false,
      blockToken: TOKEN,
      isCached: locs.map(() => false),
      storageTypes: locs.map(() => StorageTypeProto.DISK),
      storageIDs: locs.map(({ id }) => `DS-${id.hostName}`),
      blockIndices: Uint8Array.from(locs, (node) => own.indexOf(node)),
      blockTokens: [],
    };
  }
}
