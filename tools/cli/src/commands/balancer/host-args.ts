import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { canonicalHost, parseHostEntry } from '@rfs/base/address';
import { FailureError } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { DatanodeIDProto } from '@rfs/protocol/messages';
import type { BalancerHostListArgs } from './args.js';

/** The datanodes that the user has named, by `host` or `host:port`. */
export type DatanodeHostSet = ReadonlySet<string>;

/**
 * Reads the names of datanodes; undefined when the user gave none. Throws FailureError for a file that cannot be read.
 */
export async function readDatanodeHosts(
  args: BalancerHostListArgs | undefined,
  directory: string,
): Promise<DatanodeHostSet | undefined> {
  if (args === undefined) return undefined;
  if ('hosts' in args) return new Set(args.hosts.map(canonicalEntry));
  try {
    return new Set(hostsIn(await readFile(resolve(directory, args.file), 'utf8')).map(canonicalEntry));
  } catch (error) {
    const text = `Failed to read node list from file: ${args.file}: ${(error as Error).message}`;
    throw new FailureError(failure('IllegalArgumentException', text));
  }
}

/** Whether a datanode is in the set, by address or name, with or without its port (Dispatcher.Util.isIn). */
export function isInHostSet(nodes: DatanodeHostSet, { ipAddr, hostName, xferPort }: DatanodeIDProto): boolean {
  return [canonicalHost(ipAddr), hostName].some((host) => nodes.has(host) || nodes.has(`${host}:${xferPort}`));
}

function canonicalEntry(word: string): string {
  const { host = word, port } = parseHostEntry(word) ?? {};
  return port === undefined ? host : `${host}:${port}`;
}

/** The words of a hosts file. `#` starts a comment (HostsFileReader). */
function hostsIn(text: string): string[] {
  return text.split('\n').flatMap((line) => line.replace(/#.*$/, '').split(/\s+/).filter(Boolean));
}
