import { createHash } from 'node:crypto';
import { ByteWriter } from '../bytes/index.js';

const MAGIC = 0xfeedfeed;
const VERSION = 2;
const TRUSTED_CERTIFICATE = 2;
/** Java's usual one. A trust store has nothing secret, and can be read without it. */
const PASSWORD = 'changeit';

/** A JKS file that trusts one certificate (sun.security.provider.JavaKeyStore). Hadoop's clients cannot read PEM. */
export function javaTrustStore(der: Uint8Array): Uint8Array {
  const writer = new ByteWriter(1024);
  const writeUtf = (text: string): void => {
    writer.bytes(Uint8Array.of(0, text.length));
    writer.utf8(text);
  };
  for (const word of [MAGIC, VERSION, 1, TRUSTED_CERTIFICATE]) writer.uint32(word);
  writeUtf('rfs');
  // The time at which the entry was made.
  writer.bytes(new Uint8Array(8));
  writeUtf('X.509');
  writer.uint32(der.length);
  writer.bytes(der);
  const digest = createHash('sha1').update(Buffer.from(PASSWORD, 'utf16le').swap16()).update('Mighty Aphrodite');
  writer.bytes(digest.update(writer.written()).digest());
  return writer.copy();
}
