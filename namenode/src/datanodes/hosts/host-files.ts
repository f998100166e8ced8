import { readFile } from 'node:fs/promises';
import { canonicalHost, parseHostEntry } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { resolveUncached } from '@rfs/base/network';
import { failure } from '@rfs/protocol/exceptions';
import { type HostProperties, parseCombinedHosts } from './combined-hosts.js';
import { EMPTY_HOST_LISTS, type HostLists, HostSet, HostTable, parseHosts } from './hosts.js';

/** The files with the lists of hosts. Each field is the setting with the same name. */
export interface HostFilesOptions {
  /** dfs.hosts */
  readonly included: string | undefined;
  /** dfs.hosts.exclude */
  readonly excluded: string | undefined;
  /** `included` is the combined list, in JSON (CombinedHostFileManager). */
  readonly combined: boolean;
  readonly logger: Logger;
}

/**
 * Reads the operator's lists of hosts (HostFileManager, CombinedHostFileManager). Returns a Failure when a file cannot
 * be read. Names that cannot be resolved are logged and skipped.
 */
export async function readHostFiles(options: HostFilesOptions): Promise<HostLists | Failure> {
  const { logger } = options;
  if (options.combined) {
    return options.included === undefined ? EMPTY_HOST_LISTS : readCombined(options.included, logger);
  }
  const included = await readHosts(options.included, logger);
  if (isFailure(included)) return included;
  const excluded = await readHosts(options.excluded, logger);
  return isFailure(excluded) ? excluded : { ...EMPTY_HOST_LISTS, included, excluded };
}

/** If the list names no serving host, all hosts are included (CombinedHostFileManager.HostProperties). */
async function readCombined(path: string, logger: Logger): Promise<HostLists | Failure> {
  const text = await readText(path, logger);
  if (isFailure(text)) return text;
  const hosts = parseCombinedHosts(text);
  if (isFailure(hosts)) {
    logger.warn('a hosts file is invalid', { path, why: hosts.message });
    return failure('IOException', `The hosts file ${path} is invalid: ${hosts.message}`);
  }
  const found = await Promise.all(
    hosts.map(async (host) =>
      (await resolve(host.hostName, host.port, path, logger)).map((entry) => ({ ...host, entry })),
    ),
  );
  const named = found.flat();
  const inState = (state: HostProperties['adminState']) => named.filter(({ adminState }) => adminState === state);
  return {
    included: new HostSet(inState('NORMAL').length === 0 ? [] : named.map(({ entry }) => entry)),
    excluded: new HostSet(inState('DECOMMISSIONED').map(({ entry }) => entry)),
    maintenance: new HostTable(inState('IN_MAINTENANCE').map(({ entry, untilMs }) => [entry, untilMs])),
  };
}

async function readHosts(path: string | undefined, logger: Logger): Promise<HostSet | Failure> {
  if (path === undefined) return new HostSet([]);
  const text = await readText(path, logger);
  if (isFailure(text)) return text;
  const entries = await Promise.all(
    parseHosts(text).map((word) => {
      const entry = parseHostEntry(word);
      if (entry !== undefined) return resolve(entry.host, entry.port, path, logger);
      logger.warn('an entry in a hosts file is neither host nor host:port', { path, word });
      return [];
    }),
  );
  return new HostSet(entries.flat());
}

async function readText(path: string, logger: Logger): Promise<string | Failure> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    logger.warn('a hosts file cannot be read', { path, error });
    return failure('IOException', `The hosts file ${path} cannot be read`);
  }
}

/** Resolves a host to "ip" or "ip:port", for each of its addresses: its datanode may connect from any of them. */
async function resolve(host: string, port: number | undefined, path: string, logger: Logger): Promise<string[]> {
  try {
    const addresses = (await resolveUncached(host)).map(canonicalHost);
    return addresses.map((address) => (port === undefined ? address : `${address}:${port}`));
  } catch (error) {
    logger.warn('a host in a hosts file is ignored', { path, word: host, error });
    return [];
  }
}
