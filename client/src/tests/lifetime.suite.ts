import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { connect } from 'rfs-hdfs-client';
import { type ClusterUnderTest, examplePath, nodeEvalArguments, runNode } from './target.fixture.js';

/** What each example prints. That of the test cluster is in cluster.ci.test.ts. */
const EXAMPLES = {
  copy: 'a.csv 4\n',
  errors: 'ENOENT open /missing.json java.io.FileNotFoundException\n',
  log: 'order 1 paid\n\n',
  parquet: '[ { km: 2.5 }, { km: 11 }, { km: 0.75 } ]\n',
  watch: 'today/orders.csv is complete, with 10 bytes\n',
};

/** Connecting, closing, the end of a process, and the examples. */
export function lifetimeTests({ fs, env }: ClusterUnderTest): void {
  test('connect reports the cause of a failure, and an AbortSignal cancels the wait for an unresponsive server', async () => {
    await assert.rejects(connect('http://namenode:9870', { env }), { code: 'EINVAL', syscall: 'connect' });
    await assert.rejects(connect(fs.url, { env, config: { 'dfs.blocksize': 'big' } }), /EINVAL: dfs.blocksize = "big"/);
    const stop = new AbortController();
    const server = createServer((socket) =>
      socket.once('data', () => stop.abort()).on('error', () => socket.destroy()),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `hdfs://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await assert.rejects(connect(url, { env: {}, signal: stop.signal }), { name: 'AbortError' });
    server.close();
    const config = { 'ipc.client.connect.max.retries': 0 };
    await assert.rejects(connect(url, { env: {}, config }), { code: 'ECONNREFUSED', path: url });
  });

  test('close waits for calls, completes open files, ends watchers, and refuses later calls', async () => {
    const other = await connect(undefined, { env });
    const watching = (await other.watch('/lifetime/quiet', { interval: 3_600_000 }))[Symbol.asyncIterator]().next();
    await (await other.open('/lifetime/closed/handle', 'w')).write('1');
    other.createWriteStream('/lifetime/closed/ended').end('22');
    other.createWriteStream('/lifetime/closed/open').write('333');
    const written = other.writeFile('/lifetime/closed/running', '4444');
    await other.close();
    const entries = await fs.readdir('/lifetime/closed', { withFileTypes: true });
    assert.deepEqual(
      entries.map(({ name, stats }) => `${name} ${stats.size}`),
      ['ended 2', 'handle 1', 'open 3', 'running 4'],
    );
    await written;
    assert.equal((await watching).done, true);
    await assert.rejects(other.stat('/'), { code: 'EBADF' });
  });

  test('close fails if it cuts off the source of a stream', async () => {
    const other = await connect(undefined, { env });
    const source = new PassThrough();
    source.pipe(other.createWriteStream('/lifetime/piped'));
    source.write('begun');
    await assert.rejects(other.close(), { code: 'EBADF', path: '/lifetime/piped' });
  });

  test('a program exits with complete files even if it closes nothing and awaits no write', async () => {
    const program = `
      import { connect } from 'rfs-hdfs-client';
      const fs = await connect(undefined, { config: { 'dfs.client.socketcache.expiryMsec': 3_600_000 } });
      await fs.writeFile('/lifetime/long', Buffer.alloc(3_000_000));
      await fs.readFile('/lifetime/long');
      await fs.createReadStream('/lifetime/long')[Symbol.asyncIterator]().next();
      const handle = await fs.open('/lifetime/left/handle', 'w');
      await handle.write('1');
      await handle.hflush();
      handle.write('1');
      fs.createWriteStream('/lifetime/left/stream').write('333');
      fs.writeFile('/lifetime/left/whole', '4444');`;
    await runNode(nodeEvalArguments(program), env);
    const entries = await fs.readdir('/lifetime/left', { withFileTypes: true });
    assert.deepEqual(
      entries.map(({ name, stats }) => `${name} ${stats.size}`),
      ['handle 2', 'stream 3', 'whole 4'],
    );
  });

  test('a program fails when a file that it has left open cannot be completed', async () => {
    const program = `
      import { connect } from 'rfs-hdfs-client';
      const fs = await connect();
      const handle = await fs.open('/lifetime/deleted', 'w');
      await handle.write('lost');
      await fs.rm('/lifetime/deleted');`;
    await assert.rejects(runNode(nodeEvalArguments(program), env), { code: 1, stderr: /close '\/lifetime\/deleted'/ });
  });

  for (const [name, output] of Object.entries(EXAMPLES)) {
    test(`the example ${name}`, async (t) => {
      const directory = await mkdtemp(join(tmpdir(), 'rfs-example-'));
      t.after(() => rm(directory, { recursive: true }));
      await writeFile(join(directory, 'a.csv'), 'a,b\n');
      assert.equal(await runNode([examplePath(name)], { ...env, FORCE_COLOR: '0' }, directory), output);
    });
  }
}
