import { resolveUncached } from '@rfs/base/network';

/** The numeric address of a host name; undefined for an unknown name. */
export async function resolveHostAddress(host: string): Promise<string | undefined> {
  try {
    return (await resolveUncached(host))[0];
  } catch {
    return undefined;
  }
}
