import type { IncomingMessage } from 'node:http';
import { formatAddress, isIpAddress, isLoopback, parseAuthority, plainAddress } from '@rfs/base/address';
import { pushAll } from '@rfs/base/collections';
import { type Failure, isFailure } from '@rfs/base/failure';
import { DATANODE_ID_PARAMETER, isFromBrowser } from '@rfs/base/http';
import { failure } from '@rfs/protocol/exceptions';
import type { LocatedBlocksProto } from '@rfs/protocol/messages';
import { encodePath, isValidName, PREFIX, type Query } from '../http/index.js';
import type { DataOperation, Question } from '../operations/index.js';
import { parameters } from '../parameters/index.js';
import type { Caller } from './caller.js';
import { nearest } from './nearest.js';
import type { NamenodeWebOptions, WebDatanode } from './options.js';

/**
 * The URL to which a request for data is redirected. Like NamenodeWebHdfsMethods.redirectURI, but it prefers the
 * client's own host.
 */
export async function redirect(
  operation: DataOperation,
  question: Question,
  caller: Caller,
  request: IncomingMessage,
  options: NamenodeWebOptions,
): Promise<string | Failure> {
  const { path, query } = question;
  if (!isValidName(path)) return failure('InvalidPathException', `Invalid path name ${path}`);
  const blocks = operation.nearness === 'anywhere' ? undefined : await blocksFor(operation, question);
  if (isFailure(blocks)) return blocks;
  const excluded = query.get(parameters.excludeDatanodes);
  const [scheme, port] = question.isOverTls ? (['https', 'infoSecurePort'] as const) : (['http', 'infoPort'] as const);
  const node = nearest(options.datanodes, caller.login.identity.clientAddress, blocks, excluded, port);
  if (node === undefined) {
    const text = `Failed to find datanode, suggest to check cluster health. excludeDatanodes=${excluded ?? 'null'}`;
    return failure('IOException', text);
  }
  const host = hostFor(node, request, caller, options);
  const token = options.authenticator.tokenFor(caller.login);
  if (isFailure(token)) return token;
  const who = token === undefined ? whoAsks(query) : [`${parameters.delegation.name}=${encodeURIComponent(token)}`];
  const parts = [`op=${operation.name}`, ...who, `namenoderpcaddress=${options.rpcAddress()}`];
  pushAll(parts, [...carriedOn(operation, query), `stateid=${Math.max(options.service.stateId, caller.seenStateId)}`]);
  if (isFromBrowser(request)) parts.push(`${DATANODE_ID_PARAMETER}=${encodeURIComponent(node.uuid)}`);
  if (caller.span !== undefined) parts.push(`traceparent=${caller.span.traceParent}`);
  return `${scheme}://${formatAddress({ host, port: node[port] })}${PREFIX}${encodePath(path)}?${parts.join('&')}`;
}

/** The blocks that are used to choose a datanode. Requesting them also checks whether the user may read the file. */
async function blocksFor(
  operation: DataOperation,
  question: Question,
): Promise<LocatedBlocksProto | undefined | Failure> {
  const { path, query, ask } = question;
  const found = await ask('getFileInfo', { src: path });
  if (isFailure(found)) return found;
  if (found.fs === undefined) return failure('FileNotFoundException', `File ${path} not found.`);
  const { length } = found.fs;
  const isRead = operation.nearness === 'first block';
  const given = query.get(parameters.offset);
  if (length === 0) return undefined;
  if (isRead && given >= length) {
    const text = `Offset=${given} out of the range [0, ${length}); ${operation.name}, path=${path}`;
    return failure('IOException', text);
  }
  const located = await ask('getBlockLocations', { src: path, offset: isRead ? given : length - 1, length: 1 });
  return isFailure(located) ? located : located.locations;
}

/**
 * The host name or address by which this client can reach the datanode. A configured host name takes precedence. A
 * machine's own name is often unknown to clients, so otherwise the choice depends on the request's Host header.
 */
function hostFor(
  { ipAddress, hostName, hostNameConfigured }: WebDatanode,
  request: IncomingMessage,
  caller: Caller,
  { alwaysByHostName }: NamenodeWebOptions,
): string {
  if (hostNameConfigured || alwaysByHostName) return hostName;
  const cameBy = parseAuthority(request.headers.host ?? '')?.host;
  // Everything is on one machine. Each loopback address is a separate host, and all can be reached.
  if (isLoopback(ipAddress) && isLoopback(caller.login.identity.clientAddress)) return ipAddress;
  const isHere = isLoopback(ipAddress) || ipAddress === plainAddress(request.socket.localAddress);
  if (isHere && cameBy !== undefined) return cameBy;
  return cameBy !== undefined && isIpAddress(cameBy) ? ipAddress : hostName;
}

function whoAsks(query: Query): string[] {
  const named = [parameters.doAs, parameters.user] as const;
  return named.flatMap((parameter) => {
    const value = query.get(parameter);
    return value === undefined ? [] : [`${parameter.name}=${encodeURIComponent(value)}`];
  });
}

function carriedOn({ carried, alwaysCarried }: DataOperation, query: Query): string[] {
  return carried.flatMap((parameter) => {
    if (!query.has(parameter) && !alwaysCarried.includes(parameter)) return [];
    return [`${parameter.name}=${encodeURIComponent(parameter.print(query.get(parameter)))}`];
  });
}
