import { parseAuthority } from '@rfs/base/address';
import type { Config, OptionTable } from '@rfs/base/config';
import { explainFileError } from '@rfs/base/disk';
import { explainNativeLoadFailure } from '@rfs/base/failure';

/** Errors whose message is written for operators. */
const FOR_OPERATORS: ReadonlySet<string> = new Set([
  'StartRefused',
  'NewerRelease',
  'JournalCorruption',
  'ConfigError',
]);

/**
 * Why a daemon could not start, for the operator: what is wrong and what to do about it. For an unexpected error, this
 * is the stack, because developers need it.
 * @param table the settings of the daemon, to name the one with the address or the directory
 */
export function explainStartFailure(error: unknown, table: OptionTable, config: Config): string {
  if (!(error instanceof Error)) return String(error);
  if (FOR_OPERATORS.has(error.name)) return error.message;
  const { syscall, path } = error as NodeJS.ErrnoException;
  if (syscall === 'listen') return listenReason(error, table, config);
  if (syscall === 'getaddrinfo') {
    const { hostname } = error as { hostname?: string };
    return (
      `the host name ${hostname} cannot be ` +
      `resolved${settingsWith((word) => parseAuthority(word)?.host === hostname, table, config)}. Correct the ` +
      'name, or add it to DNS or to /etc/hosts'
    );
  }
  if (path === undefined) return explainNativeLoadFailure(error) ?? error.stack ?? error.message;
  return explainFileError(error);
}

function listenReason(error: Error, table: OptionTable, config: Config): string {
  const { code, address, port } = error as Error & { code?: string; address?: string; port?: number };
  const where = `cannot listen on ${address}:${port}${settingsWith((word) => word.endsWith(`:${port}`), table, config)}`;
  if (code === 'EADDRINUSE') {
    return `${where}: the port is in use. "ss -ltnp sport = :${port}" shows the process that uses it`;
  }
  if (code === 'EADDRNOTAVAIL') return `${where}: this machine does not have this address`;
  if (code === 'EACCES') return `${where}: only root can bind ports below 1024`;
  return `${where}: ${error.message}`;
}

/** The settings that contain such an address, in parentheses; empty when there are none. */
function settingsWith(isWanted: (address: string) => boolean, table: OptionTable, config: Config): string {
  const keys = Object.values(table)
    .map(({ key }) => key)
    .filter((key) =>
      config
        .raw(key)
        ?.split(/[/,\s]+/)
        .some(isWanted),
    );
  return keys.length === 0 ? '' : ` (${keys.join(', ')})`;
}
