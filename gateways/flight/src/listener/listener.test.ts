import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/**
 * Opens the port, connects, and uses up all file descriptors just before the Flight process is started. If that came before the
 * accept, another thread could take the last descriptor, and libuv would close the connection without an event.
 */
const PROGRAM = `
  import { subscribe } from 'node:diagnostics_channel';
  import { openSync } from 'node:fs';
  import { connect } from 'node:net';
  import { FlightListener } from ${JSON.stringify(new URL('./listener.js', import.meta.url).href)};
  let report = () => undefined;
  const error = new Promise((resolve) => { report = resolve; });
  const log = { error: report, warn: report };
  const listener = await FlightListener.open({ host: '127.0.0.1', port: 0 }, { withPrefix: () => [] }, log);
  const client = connect(listener.address.port, '127.0.0.1');
  client.on('error', () => undefined);
  subscribe('child_process', () => { try { for (;;) openSync('/dev/null'); } catch {} });
  console.log(await error);
  process.exit();
`;

test('a daemon without free file descriptors refuses a Flight connection and goes on', () => {
  const script = 'ulimit -n 200; exec "$0" --input-type=module -e "$1"';
  const output = execFileSync('sh', ['-c', script, process.execPath, PROGRAM], { encoding: 'utf8', timeout: 20_000 });
  assert.equal(output, 'the Flight process cannot be reached\n');
});
