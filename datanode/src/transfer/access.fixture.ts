import type { Clock } from '@rfs/base/env';
import type { ExportedBlockKeysProto } from '@rfs/protocol/messages';
import { AccessControl, type AccessSettings } from './access.js';

/** The settings of a datanode, and the keys that its namenode has sent. */
export type TestSecurity = Partial<AccessSettings> & { readonly keys?: ExportedBlockKeysProto };

const key = { keyId: 7, expiryDate: Number.MAX_SAFE_INTEGER, keyBytes: Buffer.from('the key of the test') };

export const TEST_KEYS: ExportedBlockKeysProto = {
  isBlockTokenEnabled: true,
  keyUpdateInterval: 600_000,
  tokenLifeTime: 600_000,
  currentKey: key,
  allKeys: [key],
};

export function accessSettingsOf({ keys: _, ...settings }: TestSecurity): AccessSettings {
  const open = { requiresTokens: false, encrypts: false, qops: [], aesKeyBytes: 16, allowsOldCiphers: true };
  return { ...open, tokenFormat: 'legacy', ...settings };
}

/** The access control of a registered datanode. By default it allows everything. */
export function testAccess(security: TestSecurity, clock: Clock, count: (cause: string) => void): AccessControl {
  const access = new AccessControl(accessSettingsOf(security), clock, count);
  access.addKeys(security.keys ?? { ...TEST_KEYS, isBlockTokenEnabled: false });
  return access;
}
