import { clientOptions } from '@rfs/base/config';
import { systemClock } from '@rfs/base/system';
import { KmsClient } from '@rfs/client/kms';
import type { CommandContext } from '../../contract/index.js';
import { clientConfig, type GenericOptions } from '../../hadoop/index.js';
import { DfsAdminClient } from '../dfsadmin/connection.js';

/** A client of the KMS: the named one, the configured one, or that of the namenode. Undefined when there is none. */
export async function openKmsClient(
  generic: GenericOptions,
  context: CommandContext,
  named?: string,
): Promise<KmsClient | undefined> {
  const found = clientConfig(generic, context);
  const uri =
    named ??
    found.config.get(clientOptions.keyProviderPath) ??
    (await ofNamenode(new DfsAdminClient(generic, context)));
  return uri ? new KmsClient({ ...found, uri, clock: systemClock }) : undefined;
}

async function ofNamenode(admin: DfsAdminClient): Promise<string | undefined> {
  try {
    return (await admin.namenodes.call('getServerDefaults', {})).serverDefaults.keyProviderUri;
  } finally {
    admin.close();
  }
}
