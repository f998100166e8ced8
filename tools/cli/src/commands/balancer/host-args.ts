import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { canonicalHost, mayBeSameHost, parseHostEntry, type UriAuthority } from '@rfs/base/address';
import { refusalError } from '@rfs/protocol/exceptions';
import type { DatanodeIDProto } from '@rfs/protocol/messages';
import type { BalancerHostListArgs } from './args.js';

/** The datanodes that the user has named, by `host` or `host:port`. */
export type DatanodeHostSet = readonly UriAuthority[];

/**
 * Reads the names of datanodes; undefined when the user gave none. Throws FailureError for a file that cannot be read.
 */
export async function readDatanodeHosts(
  args: BalancerHostListArgs | undefined,
  directory: string,
): Promise<DatanodeHostSet | undefined> {
  if (args === undefined) return undefined;
  if ('hosts' in args) return args.hosts.map(parseEntry);
  try {
    return hostsIn(await readFile(resolve(directory, args.file), 'utf8')).map(parseEntry);
  } catch (error) {
    const text = `Failed to read node list from file: ${args.file}: ${(error as Error).message}`;
    throw refusalError('IllegalArgumentException', text);
  }
}

/** Whether a datanode is in the set, by address or name, with or without its port (Dispatcher.Util.isIn). */
export function isInHostSet(nodes: DatanodeHostSet, { ipAddr, hostName, xferPort }: DatanodeIDProto): boolean {
  return nodes.some(
    ({ host, port = xferPort }) =>
      port === xferPort && (host === canonicalHost(ipAddr) || mayBeSameHost(host, hostName)),
  );
}

function parseEntry(word: string): UriAuthority {
  return parseHostEntry(word) ?? { host: word, port: undefined };
}

/** The words of a hosts file. `#` starts a comment (HostsFileReader). */
function hostsIn(text: string): string[] {
  return text.split('\n').flatMap((line) => line.replace(/#.*$/, '').split(/\s+/).filter(Boolean));
}
