import { userInfo } from 'node:os';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { sleep } from '../peers/index.js';

/** Makes `/bench` for the ordinary user `user`, so that permissions are checked as usual. */
export async function createBenchDirectory(rpc: string, user: string): Promise<void> {
  const superuser = await LoadConnection.open(rpc, protocols.client, userInfo().username);
  // A new namenode takes calls a moment before it leaves safe mode.
  const get = { action: SafeModeActionProto.SAFEMODE_GET };
  while ((await superuser.call<{ result: boolean }>('setSafeMode', get)).result) await sleep(50);
  await superuser.call('mkdirs', { src: '/bench', masked: { perm: 0o755 }, createParent: true });
  await superuser.call('setOwner', { src: '/bench', username: user, groupname: user });
  superuser.close();
}
