// Needs the features: backup
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { openLmdbStore } from '@rfs/namenode/store';
import { runRfs } from '../cluster/index.js';
import { ARCHIVED_BACKUP_FILE, CURRENT_MINOR_RELEASE, unpackReleaseArchive } from './archive.js';

/** No release has this version of any format. */
const NEWER = 99;
const ANY_PORT = '127.0.0.1:0';
/** A daemon that accepts the directories would run for ever. */
const KILL_AFTER_MS = 60_000;

interface Format {
  /** Gives the format a newer version, in the directory of a cluster. */
  raise(directory: string): void | Promise<void>;
  /** The command that must refuse it. */
  command(directory: string): string[];
}

const namenode = (directory: string): string[] => [
  ...['--name-dir', join(directory, 'namenode1/name'), '--rpc-address', ANY_PORT, '--http-address', ANY_PORT],
  ...['-D', `rfs.cluster.secret-file=${join(directory, 'cluster-secret')}`],
];

const FORMATS: Readonly<Record<string, Format>> = {
  journal: {
    raise(directory) {
      const journal = join(directory, 'namenode1/name/journal');
      const newest = readdirSync(journal)
        .filter((name) => name.startsWith('edits-'))
        .sort()
        .at(-1) as string;
      // If only the version changed, the checksum would show that as damage.
      for (const at of [4, 8]) setUint32(join(journal, newest), at);
    },
    command: (directory) => ['namenode', ...namenode(directory)],
  },
  store: {
    async raise(directory) {
      const store = openLmdbStore(join(directory, 'namenode1/name/store'));
      const key = Uint8Array.of(1, 0);
      const state = Buffer.from(store.get(key) as Uint8Array);
      state.writeUInt16BE(NEWER);
      store.write((writer) => writer.put(key, state));
      assert.ifError(await new Promise((resolve) => store.close(resolve)));
    },
    command: (directory) => ['namenode', ...namenode(directory)],
  },
  backup: {
    raise: (directory) => setUint32(join(directory, ARCHIVED_BACKUP_FILE), 'rfs backup\n'.length),
    command: (directory) => ['restore', join(directory, ARCHIVED_BACKUP_FILE), '--overwrite', ...namenode(directory)],
  },
  volume: {
    raise: (directory) => setNumberAfter(join(directory, 'datanode1/data/current/VERSION'), 'rfsLayoutVersion='),
    command: (directory) => [
      'datanode',
      ...['-D', `dfs.datanode.data.dir=${join(directory, 'datanode1/data')},${join(directory, 'datanode1/empty')}`],
      ...['-D', 'dfs.datanode.failed.volumes.tolerated=1'],
      ...['address', 'http.address', 'ipc.address'].flatMap((key) => ['-D', `dfs.datanode.${key}=${ANY_PORT}`]),
    ],
  },
  'key file': {
    raise: (directory) => setNumberAfter(join(directory, 'kms/keys'), '"format":'),
    command: (directory) => [
      'kms',
      ...['-D', `rfs.kms.dir=${join(directory, 'kms')}`, '-D', `rfs.kms.secret.file=${join(directory, 'kms-secret')}`],
      ...['-D', 'hadoop.kms.http.host=127.0.0.1', '-D', 'hadoop.kms.http.port=0'],
    ],
  },
};

for (const [name, { raise, command }] of Object.entries(FORMATS)) {
  test(`a ${name} of a newer release is refused, and no file changes`, async (t) => {
    const work = mkdtempSync(join(tmpdir(), 'rfs-newer-'));
    t.after(() => rmSync(work, { recursive: true }));
    const directory = join(work, 'cluster');
    unpackReleaseArchive(CURRENT_MINOR_RELEASE, 'lmdb', directory);
    // The commands run without the settings of a secure cluster.
    rmSync(join(directory, 'namenode1/name/closed'));
    await raise(directory);
    const before = checksumsIn(directory);
    const { code, err } = await runRfs(command(directory), {}, KILL_AFTER_MS);
    assert.match(err, new RegExp(` ${NEWER}, but the installed release of rfs supports only version`));
    assert.ok(err.includes(directory), `the refusal names no path: ${err}`);
    assert.equal(code, 1);
    assert.deepEqual(checksumsIn(directory), before);
  });
}

function setUint32(path: string, offset: number): void {
  const bytes = readFileSync(path);
  bytes.writeUInt32BE(NEWER, offset);
  writeFileSync(path, bytes);
}

function setNumberAfter(path: string, label: string): void {
  writeFileSync(path, readFileSync(path, 'utf8').replace(new RegExp(`${label}\\d+`), label + NEWER));
}

/** Of all files but the locks. */
function checksumsIn(directory: string): Record<string, number> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(directory, name)).isFile() && !/(\.lock|lock\.mdb)$/.test(name));
  return Object.fromEntries(files.map((name) => [name, crc32(readFileSync(join(directory, name)))]));
}
