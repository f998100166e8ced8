import { accessSync, constants } from 'node:fs';
import { StartRefused } from '@rfs/base/failure';

/**
 * MIT's library refuses each ticket that it cannot record, while Java records them in memory. Throws StartRefused if the
 * library would use its default file, and cannot write to that directory. A cache that a site names is left to the library.
 * @param configured `default_rcache_name` of krb5.conf
 */
export function checkReplayCache(configured: string | undefined): void {
  const { KRB5RCACHENAME, KRB5RCACHETYPE, KRB5RCACHEDIR, TMPDIR } = process.env;
  const name = KRB5RCACHENAME ?? KRB5RCACHETYPE ?? configured ?? 'dfl';
  if (!/^dfl(:|$)/.test(name)) return;
  const directory = KRB5RCACHEDIR ?? TMPDIR ?? '/var/tmp';
  try {
    accessSync(directory, constants.W_OK);
  } catch (error) {
    throw new StartRefused(
      `Kerberos cannot record accepted tickets: ${(error as Error).message}. Set KRB5RCACHEDIR to a writable directory`,
    );
  }
}
