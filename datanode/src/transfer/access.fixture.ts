import type { Clock } from '@rfs/base/env';
import type { ExportedBlockKeysProto } from '@rfs/protocol/messages';
import { BlockAccessControl, type BlockAccessSettings } from './access.js';

/** The settings of a datanode, and the keys that its namenode has sent. */
export type TestSecuritySettings = Partial<BlockAccessSettings> & { readonly keys?: ExportedBlockKeysProto };

const key = { keyId: 7, expiryDate: Number.MAX_SAFE_INTEGER, keyBytes: Buffer.from('the key of the test') };

export const TEST_BLOCK_KEYS: ExportedBlockKeysProto = {
  isBlockTokenEnabled: true,
  keyUpdateInterval: 600_000,
  tokenLifeTime: 600_000,
  currentKey: key,
  allKeys: [key],
};

export function testAccessSettings({ keys: _, ...settings }: TestSecuritySettings): BlockAccessSettings {
  const open = { requiresTokens: false, encrypts: false, qops: [], aesKeyBytes: 16, allowsOldCiphers: true };
  return { ...open, tokenFormat: { encoding: 'legacy' }, ...settings };
}

/** The access control of a registered datanode. By default it allows everything. */
export function createTestAccessControl(
  security: TestSecuritySettings,
  clock: Clock,
  count: (cause: string) => void,
): BlockAccessControl {
  const access = new BlockAccessControl(testAccessSettings(security), clock, count);
  access.addKeys(security.keys ?? { ...TEST_BLOCK_KEYS, isBlockTokenEnabled: false });
  return access;
}
