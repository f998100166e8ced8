import { readdirSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname } from 'node:path';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { type BenchmarkedSystem, sleep } from '../peers/index.js';
import { deleteCall, mkdirsCall } from './calls.js';

/** With these settings, {@link clearDirectoryAndAwaitDeletion} takes about two seconds. */
export const FAST_DELETION_SETTINGS = {
  'dfs.heartbeat.interval': '1',
  'dfs.namenode.redundancy.interval.seconds': '1',
};

/**
 * Empties the only directory with data, and waits until the datanodes have removed all blocks. That work must not fall into a
 * later measurement.
 */
export async function clearDirectoryAndAwaitDeletion(peer: BenchmarkedSystem, directory: string): Promise<void> {
  const namenode = await LoadConnection.open(peer.rpc, protocols.client, userInfo().username);
  for (const { method, message } of [deleteCall(directory, true), mkdirsCall(directory)])
    await namenode.call(method, message);
  namenode.close();
  const files = () => readdirSync(dirname(peer.conf), { recursive: true, encoding: 'utf8' });
  do await sleep(100);
  while (files().some((name) => name.includes('/blk_')));
}
