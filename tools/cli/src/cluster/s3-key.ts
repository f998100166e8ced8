import { userInfo } from 'node:os';
import { join } from 'node:path';
import { hdfsAuthority } from '@rfs/base/address';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import type { Clock, Random } from '@rfs/base/env';
import { DfsClient } from '@rfs/client/dfs';
import { Credentials } from '@rfs/protocol/rpc';
import type { DaemonPlan } from './plan.js';

export interface S3Key {
  readonly accessKey: string;
  readonly secretKey: string;
}

/** An S3 key of the user who runs the cluster. It stays the same after a restart, unless it was revoked. */
export async function ownS3Key({ directory, properties }: DaemonPlan, clock: Clock, random: Random): Promise<S3Key> {
  const { username: user, homedir } = userInfo();
  const config = loadConfig(clientOptions, { properties, system: { 'user.name': user, 'user.home': homedir } }, []);
  const authority = hdfsAuthority(config.get(clientOptions.defaultFs)) as string;
  const client = new DfsClient({ authority, config, user, credentials: Credentials.ofClient(config), clock, random });
  try {
    const file = join(directory, 'access-key');
    const accessKey = readPrivateText(file)?.trim() ?? '';
    const known = await client.s3Keys.secretOf(accessKey);
    if (known !== undefined) return { accessKey, secretKey: known.secretKey };
    const { accessKeyId, secretKey } = await client.s3Keys.create();
    writePrivateFile(file, `${accessKeyId}\n`);
    return { accessKey: accessKeyId, secretKey };
  } finally {
    client.close();
  }
}
