import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { PassThrough, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type TestContext, test } from 'node:test';
import { connect, type FileSystem } from 'rfs-hdfs-client';
import { type ClusterUnderTest, nodeEvalArguments, runNode } from './target.fixture.js';

/** Each of these calls would change the file. */
const CHANGES: Readonly<Record<string, (fs: FileSystem, path: string, signal: AbortSignal) => Promise<unknown>>> = {
  writeFile: (fs, path, signal) => fs.writeFile(path, 'aborted', { signal }),
  appendFile: (fs, path, signal) => fs.appendFile(path, 'aborted', { signal }),
  'a write stream': (fs, path, signal) => pipeline(new PassThrough(), fs.createWriteStream(path, { signal })),
  'a pipeline': (fs, path, signal) => pipeline(new PassThrough(), fs.createWriteStream(path), { signal }),
  truncate: (fs, path, signal) => fs.truncate(path, 0, { signal }),
  rename: (fs, path, signal) => fs.rename(path, `${path}.moved`, { signal }),
  rm: (fs, path, signal) => fs.rm(path, { recursive: true, signal }),
};

/** A client behind a proxy. After `cut`, its connection is closed, and a new one is held up until `mend`. */
async function behindProxy(t: TestContext, { fs, env }: ClusterUnderTest) {
  const { hostname, port } = new URL(fs.url);
  const sockets: Socket[] = [];
  let isCut = false;
  const forward = (near: Socket): void => {
    const far = connectTcp(Number(port), hostname).on('error', () => near.destroy());
    near
      .on('close', () => far.destroy())
      .pipe(far)
      .pipe(near);
  };
  const server = createServer((near) => {
    sockets.push(near.on('error', () => near.destroy()));
    if (!isCut) forward(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = await connect(`hdfs://127.0.0.1:${(server.address() as AddressInfo).port}`, { env });
  t.after(() => client.close().finally(() => server.close()));
  const drop = (): void => {
    for (const socket of sockets.splice(0)) socket.destroy();
  };
  return {
    client,
    /** Resolves when the client has connected again. */
    cut(): Promise<unknown> {
      isCut = true;
      drop();
      return once(server, 'connection');
    },
    mend(): void {
      isCut = false;
      drop();
    },
  };
}

/** Calls that were given up, and the cleanup of writers that have failed. */
export function cancellationTests(target: ClusterUnderTest): void {
  const { fs, env } = target;

  for (const [name, change] of Object.entries(CHANGES)) {
    test(`${name} that is aborted during an outage is not sent after it`, async (t) => {
      const path = `/cancellation/${name}`;
      const { client, cut, mend } = await behindProxy(t, target);
      const stop = new AbortController();
      await fs.writeFile(path, 'kept');
      const reconnected = cut();
      const aborted = assert.rejects(change(client, path, stop.signal), { name: 'AbortError' });
      await reconnected;
      stop.abort();
      await aborted;
      mend();
      // Its calls are retried on the same schedule, and it makes more of them than any aborted call has left.
      await client.writeFile(`${path}.witness`, 'later');
      assert.equal(await client.readFile(path, 'utf8'), 'kept');
    });
  }

  test('a write of a handle that is aborted in the queue is never made', async () => {
    const handle = await fs.open('/cancellation/queued', 'w');
    const stop = new AbortController();
    const first = handle.write('first');
    const aborted = handle.writeFile('aborted', { signal: stop.signal });
    stop.abort();
    await assert.rejects(aborted, { name: 'AbortError' });
    await Promise.all([first, handle.close()]);
    assert.deepEqual([await fs.readFile('/cancellation/queued', 'utf8'), (await handle.stat()).size], ['first', 5]);
  });

  for (const end of ['replaced', 'rotated']) {
    test(`the cleanup of a writer whose file was ${end} leaves the new file open`, async () => {
      const path = `/cancellation/${end}`;
      const first = await connect(undefined, { env });
      const old = await first.open(path, 'w');
      await old.write('old');
      await old.hflush();
      if (end === 'rotated') await fs.rename(path, `${path}.1`);
      // A recovery closes a file without blocks at once, so its next write would fail.
      const fresh = await fs.open(path, 'w');
      if (end === 'rotated') await once(old.createWriteStream({ signal: AbortSignal.abort() }), 'error');
      await assert.rejects(old.close());
      await first.close();
      await fresh.write('new');
      await fresh.close();
      assert.equal(await fs.readFile(path, 'utf8'), 'new');
    });
  }
}

/** The client waits only 5 s for the release of a lease, so no other test may load the cluster beside these. */
export function leaseReleaseTests({ fs, env }: ClusterUnderTest): void {
  for (const [end, code] of Object.entries({ close: 'await fs.close(); process.exit();', exit: '' })) {
    test(`an aborted writer leaves no lease behind at ${end}`, async () => {
      const paths = ['opening', 'writing'].map((stage) => `/cancellation/aborted-${end}/${stage}`);
      const program = `
        import { connect } from 'rfs-hdfs-client';
        const fs = await connect();
        const stop = new AbortController();
        const { signal } = stop;
        function* source() {
          fs.open('${paths[0]}', 'wx', { signal }).catch(() => {});
          stop.abort();
        }
        await fs.writeFile('${paths[1]}', source(), { signal }).catch(() => {});
        ${code}`;
      await runNode(nodeEvalArguments(program), env);
      for (const path of paths) {
        assert.equal((await fs.stat(path)).size, 0);
        await fs.appendFile(path, 'free');
      }
    });
  }

  test('an append that is aborted before its first byte leaves the file closed and whole', async () => {
    const path = '/cancellation/reopened';
    await fs.writeFile(path, 'kept');
    const other = await connect(undefined, { env });
    const stop = new AbortController();
    const source = new Readable({ read: () => stop.abort() });
    await assert.rejects(other.appendFile(path, source, { signal: stop.signal }), { name: 'AbortError' });
    await other.close();
    await fs.appendFile(path, '!');
    assert.equal(await fs.readFile(path, 'utf8'), 'kept!');
  });
}
