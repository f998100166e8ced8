import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { datanodeOptions, loadConfig } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { explainStartFailure } from './start-failures.js';

test("a daemon's error message names the problem, the setting concerned and the remedy", async (t) => {
  const other = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => other.once('listening', resolve));
  t.after(() => other.close());
  const { port } = other.address() as { port: number };
  const config = loadConfig(datanodeOptions, {
    properties: { 'dfs.datanode.address': `127.0.0.1:${port}`, 'dfs.datanode.ipc.address': 'nowhere.invalid:1' },
  });
  const listen = (host: string, at: number): Promise<string> =>
    new Promise((resolve) => {
      const server = createServer();
      server.once('error', (error) => resolve(explainStartFailure(error, datanodeOptions, config)));
      server.listen(at, host);
    });
  const taken = await listen('127.0.0.1', port);
  assert.match(taken, new RegExp(`^cannot listen on 127.0.0.1:${port} \\(dfs.datanode.address\\): the port is in use`));
  assert.match(await listen('192.0.2.1', 1), /this machine does not have this address$/);

  const unknown = Object.assign(new Error('not found'), { syscall: 'getaddrinfo', hostname: 'nowhere.invalid' });
  assert.match(explainStartFailure(unknown, datanodeOptions, config), /nowhere.invalid .*\(dfs.datanode.ipc.address\)/);
  const closed = Object.assign(new Error('EACCES: mkdir'), { code: 'EACCES', syscall: 'mkdir', path: '/data' });
  assert.match(explainStartFailure(closed, datanodeOptions, config), /^the user \S+ cannot access \/data .*chown/);
});

test('only errors that nobody has expected show a stack', () => {
  const config = loadConfig(datanodeOptions, {});
  assert.equal(
    explainStartFailure(new StartRefused('the directory is locked'), datanodeOptions, config),
    'the directory is locked',
  );
  assert.match(explainStartFailure(new TypeError('x is undefined'), datanodeOptions, config), /\n {4}at /);
});
