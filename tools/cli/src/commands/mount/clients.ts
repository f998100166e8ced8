import type { DfsClient } from '@rfs/client/dfs';
import { openClient } from '@rfs/client/environment';
import type { DaemonRuntime } from '../../daemon/index.js';
import type { ClientConfig } from '../../hadoop/index.js';
import { waitingForNamenodesMessage } from '../../options/index.js';
import { localUsers } from '../../users.js';

/** The local user who mounts. */
export const OWN_UID = process.getuid?.() ?? 0;

/** One client for each local user. In a secure cluster, users other than the mounting user are impersonated. */
export class PerUserDfsClients {
  private readonly byUid = new Map<number, DfsClient>();
  private readonly create: (uid: number) => DfsClient;

  constructor(authority: string, { config, user, credentials }: ClientConfig, { clock, random, log }: DaemonRuntime) {
    const isProven = credentials.user !== undefined && credentials.certificate === undefined;
    const loginOf = (uid: number) => ({ config, credentials, user: uid === OWN_UID ? user : localUsers().name(uid) });
    this.create = (uid) =>
      openClient(loginOf(uid), {
        authority,
        realUser: isProven && uid !== OWN_UID ? user : undefined,
        linearizableReads: true,
        clock,
        random: random.fork(String(uid)),
        onLongWait: () => log.warn(waitingForNamenodesMessage(authority).trim()),
      });
  }

  of(uid: number): DfsClient {
    const client = this.byUid.get(uid) ?? this.create(uid);
    this.byUid.set(uid, client);
    return client;
  }

  close(): void {
    for (const client of this.byUid.values()) client.close();
  }
}
