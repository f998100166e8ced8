// Needs the features: backup mirror ranger remote-store tiering
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { archivedReleases, CURRENT_MINOR_RELEASE, unpackReleaseArchive } from './archive.js';
import { assertClusterMatchesArchive, assertClusterWritable } from './check.js';
import { ReleaseArchiveCluster } from './cluster.js';
import { POSTGRES_DUMP_FILE, TestPostgresServer } from './postgres.js';

const work = mkdtempSync(join(tmpdir(), 'rfs-formats-'));
const servers: TestPostgresServer[] = [];
after(() => {
  for (const server of servers) server.stop();
  rmSync(work, { recursive: true });
});

/** Extracts the archive of a release, and loads its tables into a new PostgreSQL, which runs until all tests have ended. */
function load(release: string) {
  const directory = join(mkdtempSync(join(work, release)), 'cluster');
  const { settings, observed } = unpackReleaseArchive(release, 'postgres', directory);
  const postgres = new TestPostgresServer();
  servers.push(postgres);
  postgres.execute(readFileSync(join(directory, POSTGRES_DUMP_FILE), 'utf8'));
  return {
    postgres,
    observed,
    start: () => ReleaseArchiveCluster.start(directory, { ...settings, 'rfs.store': postgres.url }),
  };
}

for (const release of archivedReleases()) {
  test(`the tables and directories of rfs ${release} have every byte and attribute, and can be changed`, async (t) => {
    const { observed, start } = load(release);
    const cluster = await start();
    t.after(() => cluster.stop());
    await assertClusterMatchesArchive(cluster, observed);
    await assertClusterWritable(cluster);
  });
}

test('a table of a newer release is refused, and does not change', async () => {
  const { postgres, start } = load(CURRENT_MINOR_RELEASE);
  postgres.execute(`UPDATE rfs_namespace SET value = convert_to('{"version":99}', 'UTF8') WHERE key = ''`);
  const rows = () => postgres.dump().match(/^COPY public\.rfs_namespace .*?^\\\.$/ms)?.[0] ?? assert.fail('no table');
  const before = rows();
  await assert.rejects(start(), / 99, but the installed release of rfs supports only version/);
  assert.equal(rows(), before);
});
