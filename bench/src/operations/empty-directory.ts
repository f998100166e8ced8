import { readdirSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname } from 'node:path';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { type Peer, sleep } from '../peers/index.js';
import { mkdirs, remove } from './calls.js';

/** With these settings, {@link emptyDirectory} takes about two seconds. */
export const QUICK_DELETIONS = { 'dfs.heartbeat.interval': '1', 'dfs.namenode.redundancy.interval.seconds': '1' };

/**
 * Empties the only directory with data, and waits until the datanodes have removed all blocks. That work must not fall into a
 * later measurement.
 */
export async function emptyDirectory(peer: Peer, directory: string): Promise<void> {
  const namenode = await LoadConnection.open(peer.rpc, protocols.client, userInfo().username);
  for (const { method, message } of [remove(directory, true), mkdirs(directory)]) await namenode.call(method, message);
  namenode.close();
  const files = () => readdirSync(dirname(peer.conf), { recursive: true, encoding: 'utf8' });
  do await sleep(100);
  while (files().some((name) => name.includes('/blk_')));
}
