import { userInfo } from 'node:os';
import { clientOptions, loadConfig, namenodeOptions } from '@rfs/base/config';
import { nodeDisk } from '@rfs/base/disk';
import { silentLogger } from '@rfs/base/log';
import { systemClock, systemRandom } from '@rfs/base/system';
import { type RunningNamenode, startNamenode } from '@rfs/namenode/node';
import type { NamenodeHostRequest, NamenodeHostResponse } from './namenode-host.js';
import { diffStoreAgainstLog, readJournalEntries } from './store-rows.js';

/**
 * A program that runs one namenode after another in the same process, at the request of its parent. Starting hundreds
 * of processes would take minutes. Its argument is the directory of the complete journal.
 */
const whole = readJournalEntries(process.argv[2] as string);
let running: { readonly namenode: RunningNamenode; readonly directory: string } | undefined;

process.on('message', (request: NamenodeHostRequest) => {
  void answer(request).then((reply) => process.send?.(reply));
});

async function answer(request: NamenodeHostRequest): Promise<NamenodeHostResponse> {
  try {
    if (request.kind === 'start') return { rpc: await start(request.directory) };
    await running?.namenode.close();
    const wrong = await diffStoreAgainstLog(running?.directory as string, whole);
    running = undefined;
    return wrong === undefined ? {} : { failure: wrong };
  } catch (error) {
    return { failure: (error as Error).stack ?? String(error) };
  }
}

async function start(directory: string): Promise<string> {
  const flags = { 'rpc-address': '127.0.0.1:0', 'http-address': '127.0.0.1:0', 'name-dir': `file://${directory}` };
  const load = () => loadConfig({ ...clientOptions, ...namenodeOptions }, { flags });

  const namenode = await startNamenode(
    load(),
    {
      clock: systemClock,
      random: systemRandom(),
      disk: nodeDisk,
      log: silentLogger,
      defer: (action) => setImmediate(action),
      user: userInfo().username,
      reread: load,
      fatal: (error) => {
        process.stderr.write(`${error.stack}\n`);
        process.exit(1);
      },
    },
    [],
  );
  running = { namenode, directory };
  return `127.0.0.1:${namenode.rpc.port}`;
}
