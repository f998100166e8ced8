import { existsSync, readFileSync } from 'node:fs';

const PATH = '/proc/sys/kernel/random/boot_id';

/** A text that changes with each start of the machine; undefined on systems other than Linux. */
export function bootId(): string | undefined {
  return existsSync(PATH) ? readFileSync(PATH, 'utf8').trim() : undefined;
}
