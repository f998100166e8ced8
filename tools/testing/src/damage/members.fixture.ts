import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { nodeDisk } from '@rfs/base/disk';
import { currentStateDirectory, readInstalledSnapshotRecord } from '@rfs/namenode/consensus/state-transfer';
import { LMDB_FILE, openLmdbStore } from '@rfs/namenode/store';
import {
  type ClusterDescription,
  isProcessAlive,
  killHard,
  NamenodeProcess,
  ProcessCluster,
  type RaftMemberStatusJson,
  requestProcessStop,
  runRfsInProcess,
  STABLE_LEADER_ARGS,
  until,
} from '../cluster/index.js';
import { CrashTolerantNamenodeClient } from '../load/index.js';

/** A member whose process and files a test controls. */
export class CorruptibleMember {
  readonly name: string;
  readonly nameDirectory: string;
  readonly caller: CrashTolerantNamenodeClient;
  /** Undefined while the process of `rfs up` runs. */
  process: NamenodeProcess | undefined;
  private roleWords: string[] = [];
  readonly described: ClusterDescription['namenodes'][number];

  constructor(described: CorruptibleMember['described']) {
    this.described = described;
    this.name = described.id;
    this.nameDirectory = join(described.dir, 'name');
    this.caller = new CrashTolerantNamenodeClient(described.rpc);
  }

  get pid(): number {
    return (this.process ?? this.described).pid;
  }

  get storeDirectory(): string {
    return join(this.nameDirectory, currentStateDirectory(readInstalledSnapshotRecord(nodeDisk, this.nameDirectory)));
  }

  get storeFile(): string {
    return join(this.storeDirectory, LMDB_FILE);
  }

  /** Undefined without a local checkpoint. */
  get checkpointFile(): string | undefined {
    const name = readdirSync(this.nameDirectory).find((each) => each.startsWith('checkpoint-'));
    return name && join(this.nameDirectory, name, LMDB_FILE);
  }

  /** The paths of the journal's segments, oldest first. */
  get segments(): string[] {
    const journal = join(this.nameDirectory, 'journal');
    return readdirSync(journal)
      .filter((name) => name.endsWith('.log'))
      .sort()
      .map((name) => join(journal, name));
  }

  hasInJournal(text: string): boolean {
    return this.segments.some((path) => readFileSync(path).includes(text));
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (this.process !== undefined) return this.process.end(signal);
    if (isProcessAlive(this.pid)) (signal === 'SIGKILL' ? killHard : requestProcessStop)(this.pid);
    await until(`${this.name} has exited`, () => !isProcessAlive(this.pid));
  }

  start(environment?: Record<string, string>, ...words: string[]): NamenodeProcess {
    this.process = new NamenodeProcess(
      ['--conf', join(this.described.dir, 'conf'), ...this.roleWords, ...words],
      environment,
    );
    return this.process;
  }

  /** Restarts a namenode that was removed from its group as an empty journal node. */
  async becomeJournalNode(): Promise<void> {
    await this.stop();
    for (const name of readdirSync(this.nameDirectory))
      if (name !== 'cluster-secret') rmSync(join(this.nameDirectory, name), { recursive: true });
    this.roleWords = ['-Drfs.namenode.role=journal'];
    this.start();
  }

  /** Restarts the member with a state that passes its own verification, as after a nondeterministic bug. */
  async diverge(): Promise<void> {
    await this.stop();
    const store = openLmdbStore(this.storeDirectory);
    store.write((writer) => writer.put(Buffer.of(0xf0), Buffer.from(this.name)));
    await promisify(store.close.bind(store))();
    this.start();
  }
}

/** Flips a bit in place, so that a running process sees it. */
export function flipBit(path: string, position: number, bit = 0): void {
  const file = openSync(path, 'r+');
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, position);
  writeSync(file, Buffer.of(byte[0]! ^ (1 << bit)), 0, 1, position);
  closeSync(file);
}

const UNREADABLE_MARK = 'BADSECTOR';

/** The environment of a member for which `makeUnreadable` takes effect. Needs a C compiler. */
export function readErrorEnvironment(t: TestContext): Record<string, string> {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-sector-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const library = join(directory, 'sector.so');
  const source = join(import.meta.dirname, '../../clients/disks/unreadable_sector.c');
  execFileSync('cc', ['-std=c23', '-shared', '-fPIC', '-o', library, source]);
  return { LD_PRELOAD: library, UNREADABLE_MARK };
}

/** Makes reads of a position fail with EIO. Through a memory map, they return wrong bytes. */
export function makeUnreadable(path: string, position: number): void {
  const file = openSync(path, 'r+');
  writeSync(file, UNREADABLE_MARK, position);
  closeSync(file);
}

/** Flips a bit in the last byte of each occurrence of a text. */
export function corruptTextInFile(path: string, text: string): void {
  const bytes = readFileSync(path);
  assert.ok(bytes.includes(text), `${path} has no ${text}`);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) flipBit(path, at + text.length - 1);
}

/** Flips a bit in the header of a segment. No member starts from a journal whose newest segment has this damage. */
export function corruptSegmentHeader(path: string): void {
  flipBit(path, 30);
}

/** The end of the key of an entry in the root directory, whose inode id is 0x4001. */
export const rootEntryKeySuffix = (name: string): string => `\0\x40\x01${name}`;

/** Starts a cluster whose members `rfs up` does not restart. */
export async function startCorruptibleMembers(t: TestContext, ...words: string[]) {
  const cluster = await ProcessCluster.start(
    '--no-restart',
    '--no-flight',
    '--datanodes',
    '1',
    ...STABLE_LEADER_ARGS,
    ...words,
  );
  const members = cluster.description.namenodes.map((described) => new CorruptibleMember(described));
  t.after(async () => {
    for (const { caller, process } of members) {
      caller.close();
      await process?.end('SIGKILL');
    }
    await cluster.stop();
  });
  const call = (line: string) => runRfsInProcess(line.split(' '), { HADOOP_CONF_DIR: cluster.description.conf });
  const rfs = async (line: string): Promise<string> => {
    const { code, out, err } = await call(line);
    assert.equal(code, 0, `${line}: ${out}${err}`);
    return out;
  };
  const status = async (): Promise<RaftMemberStatusJson[]> => {
    const { code, out } = await call('haadmin -status --json');
    return code === 0 ? JSON.parse(out).members : [];
  };
  /** After a timeout, the error has the last status and the logs. */
  const untilStatus = async (what: string, holds: (members: RaftMemberStatusJson[]) => boolean | Promise<boolean>) => {
    let last: RaftMemberStatusJson[] = [];
    await until(what, async () => {
      last = await status();
      return holds(last);
    }).catch((error) =>
      assert.fail([error, JSON.stringify(last), ...members.map(({ process }) => process?.log.slice(-3000))].join('\n')),
    );
  };
  const isHealthy = (all: RaftMemberStatusJson[]): boolean =>
    all.some(({ state }) => state === 'active') &&
    all.every(({ votes, integrity }) => votes && integrity?.condition === 'healthy');
  return {
    cluster,
    members,
    call,
    rfs,
    /** The members, beginning with the leader. */
    async byRole() {
      const leader = (await status()).find(({ state }) => state === 'active')?.name;
      return members.toSorted((a, b) => Number(b.name === leader) - Number(a.name === leader)) as [
        CorruptibleMember,
        CorruptibleMember,
        CorruptibleMember,
      ];
    },
    untilProblem: ({ name, described }: CorruptibleMember, text: RegExp) =>
      untilStatus(`${name} reports ${text}`, (all) =>
        text.test(all.find((each) => each.rpc === described.rpc)?.integrity?.problem ?? ''),
      ),
    /** Waits until all members vote and pass a forced scrub. */
    untilHealthy: () =>
      untilStatus(
        'all members are healthy',
        async (all) => isHealthy(all) && (await call('haadmin -verify')).code === 0 && isHealthy(await status()),
      ),
    /** The number of replicas that the datanode serves. */
    replicaCount: () =>
      readdirSync(cluster.description.datanodes[0]!.dir, { recursive: true, encoding: 'utf8' }).filter((path) =>
        /finalized.*blk_\d+$/.test(path),
      ).length,
  };
}
