import { clientOptions } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { KmsClient } from '@rfs/client/kms';
import type { EncryptionZoneProto } from '@rfs/protocol/messages';
import { type DoctorFinding, errorFinding, inconclusiveFinding, okFinding } from '../../../contract/index.js';
import type { ClientConfig } from '../../../hadoop/index.js';
import type { DfsAdminClient } from '../../dfsadmin/index.js';

const TIMEOUT_MS = 5000;
const PATH = clientOptions.keyProviderPath.key;

/** Checks that the KMS responds, and that it has the key of each encryption zone. It closes `admin`. */
export async function checkKms(admin: DfsAdminClient, client: ClientConfig, clock: Clock): Promise<DoctorFinding[]> {
  let kms: KmsClient | undefined;
  const zones: EncryptionZoneProto[] = [];
  let providerUri: string | undefined;
  let timer = clock.setTimer(TIMEOUT_MS, () => admin.close());
  try {
    providerUri = (await admin.namenodes.call('getServerDefaults', {})).serverDefaults.keyProviderUri;
    for (let hasMore = true; hasMore;) {
      const page = await admin.namenodes.call('listEncryptionZones', { id: zones.at(-1)?.id ?? 0 });
      for (const zone of page.zones) zones.push(zone);
      hasMore = page.hasMore && page.zones.length > 0;
    }
  } catch (error) {
    // The cluster check reports namenodes that do not respond. Only superusers may list zones.
    if (!(error instanceof FailureError)) throw error;
  } finally {
    timer.cancel();
    admin.close();
  }
  if (!providerUri && zones.length > 0) {
    return [errorFinding('There are encryption zones, but the namenode has no KMS.', `Set ${PATH} for the namenodes.`)];
  }
  const uri = providerUri || client.config.get(clientOptions.keyProviderPath);
  if (uri === undefined) return [];
  timer = clock.setTimer(TIMEOUT_MS, () => kms?.close());
  try {
    kms = new KmsClient({ ...client, uri, clock });
    return findingsOf(uri, new Set(await kms.keyNames()), zones);
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    const { code, message } = error.failure;
    if (code === 'AuthorizationException')
      return [
        inconclusiveFinding(
          `The keys of the KMS were not checked: ${message}`,
          'Run this command as a user who can list the keys.',
        ),
      ];
    const next = `Files in encryption zones cannot be read without the KMS. Start it ("rfs kms"), or correct ${PATH}.`;
    return [errorFinding(`The KMS ${uri} cannot be used: ${message}`, next)];
  } finally {
    timer.cancel();
  }
}

function findingsOf(uri: string, keys: ReadonlySet<string>, zones: readonly EncryptionZoneProto[]): DoctorFinding[] {
  const lost = zones.filter(({ keyName }) => !keys.has(keyName));
  return [
    okFinding(`The KMS ${uri} responds. Keys: ${keys.size}.`),
    ...lost.map(({ path, keyName }) =>
      errorFinding(
        `The KMS does not have the key ${keyName} of the encryption zone ${path}.`,
        "The files in the zone cannot be read. Restore the KMS's keys from a backup, or delete the zone.",
      ),
    ),
  ];
}
