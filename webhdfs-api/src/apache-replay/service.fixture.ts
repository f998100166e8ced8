import { type Failure, isFailure } from '@rfs/base/failure';
import { aclToProto, decodeXAttrValue, parseAclSpec, parseXAttrName } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { CallContext, ClientMethod, ClientService, ReplySink, RequestOf, ResponseOf } from '@rfs/protocol/service';
import {
  blockLocationsFromJson,
  ecPolicyFromJson,
  fileStatusFromJson,
  locatedBlocksFromJson,
  quotaUsageFromJson,
  type RecordedApacheJson,
  storagePolicyFromJson,
} from './messages.fixture.js';
import { parseRecordedRefusal, type RecordedExchange } from './responses.fixture.js';

/** Refusals that come from WebHDFS itself. For these, the service must not be called. */
const OWN = /^(Invalid value for webhdfs parameter|Required param|Both owner and group|op=)/;

export interface ReceivedServiceCall {
  readonly method: ClientMethod;
  readonly request: unknown;
  readonly context: CallContext;
}

/**
 * A namenode whose service returns the recorded answers of Apache as messages. WebHDFS must create the same responses
 * from them.
 */
export class ApacheReplayClientService implements ClientService {
  readonly stateId = 42;
  readonly calls: ReceivedServiceCall[] = [];
  step: RecordedExchange | undefined;
  unexpected: string | undefined;

  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    context: CallContext,
    sink: ReplySink<ResponseOf<M>>,
  ): void {
    this.calls.push({ method, request, context });
    const found = this.respond(method, request);
    if (found !== undefined && 'code' in found) sink.fail(found as Failure);
    else sink.reply(found as ResponseOf<M>);
  }

  private respond(method: ClientMethod, request: object): object | undefined {
    const step = this.step!;
    const [response] = step.answers;
    // Snapshottable directories have no trash of their own.
    if (method === 'getServerDefaults' && step.request.includes('=GETTRASHROOT')) return { serverDefaults: {} };
    const refusal = parseRecordedRefusal(response!);
    if (step.request.startsWith('HEAD ') && response!.status === 200) return anything(method);
    if (response!.status === 307 || response!.status === 500 || response!.body?.startsWith('{"Location"'))
      return forRedirect(method, step);
    if (refusal !== undefined)
      return this.refuse(refusal.exception, refusal.message ?? refusal.javaClassName, method, step);
    if (response!.body === undefined) return {};
    if (response!.body.startsWith('<html>')) return { fs: undefined };
    if (step.request.includes('=GETTRASHROOTS'))
      return ofTrash(request, JSON.parse(response!.body) as RecordedApacheJson);
    return fromJson(method, JSON.parse(response!.body) as RecordedApacheJson);
  }

  private refuse(exception: string, message: string, method: ClientMethod, step: RecordedExchange): object {
    const range = /out of the range \[0, (\d+)\)/.exec(message);
    if (range !== null) return { fs: file(Number(range[1])) };
    // WebHDFS itself creates these refusals when a file or directory does not exist.
    if (method === 'getFileInfo' && /^File (does not exist: )?\//.test(message)) return { fs: undefined };
    if (method === 'getListing' && /^File \//.test(message)) return { dirList: undefined };
    if (OWN.test(message)) this.unexpected = `${step.request} was passed to the service as ${method}`;
    return failure(exception as ExceptionCode, message);
  }
}

function file(length: number): object {
  return fileStatusFromJson({
    type: 'FILE',
    length,
    permission: '644',
    owner: '',
    group: '',
  } as unknown as RecordedApacheJson);
}

/** The home directories whose trash is listed, or the trash of one of them. */
function ofTrash(request: object, { Paths: paths }: RecordedApacheJson): object {
  const roots = ((paths ?? []) as RecordedApacheJson[]).map(
    (root) => ({ ...root, ...renamed(root) }) as RecordedApacheJson,
  );
  if ('startAfter' in request) {
    const homes = roots.map((root) =>
      fileStatusFromJson({ ...root, pathSuffix: homeIn(root) } as unknown as RecordedApacheJson),
    );
    return { dirList: { partialListing: homes, remainingEntries: 0 } };
  }
  const found = roots.find(({ path }) => path === (request as { src?: string }).src);
  return { fs: found === undefined ? undefined : fileStatusFromJson(found) };
}

function homeIn({ path }: RecordedApacheJson): string | undefined {
  return (path as unknown as string).split('/')[2];
}

/** Fields that have different names in the two kinds of status. */
function renamed(root: RecordedApacheJson): object {
  return {
    type: root.isdir ? 'DIRECTORY' : 'FILE',
    modificationTime: root.modification_time,
    accessTime: root.access_time,
    replication: root.block_replication,
    blockSize: root.blocksize,
  };
}

/** A message for HEAD requests, whose responses do not show its content. */
function anything(method: ClientMethod): object {
  return method === 'getListing' ? { dirList: { partialListing: [], remainingEntries: 0 } } : { fs: file(1) };
}

/** All files are long, except the empty file and the directory. */
function forRedirect(method: ClientMethod, { request }: RecordedExchange): object {
  if (method === 'getBlockLocations') return { locations: undefined };
  return { fs: file(/\/d(\/empty)?\?/.test(request) ? 0 : 1000) };
}

function fromJson(method: ClientMethod, json: RecordedApacheJson): object | undefined {
  if (json === null) return {};
  const [value] = Object.values(json) as RecordedApacheJson[];
  switch (method) {
    case 'getFileInfo':
    case 'getFileLinkInfo':
      return { fs: fileStatusFromJson(value!) };
    case 'getListing': {
      const page = (value!.partialListing ?? json) as unknown as { FileStatuses: { FileStatus: RecordedApacheJson[] } };
      const entries = page.FileStatuses.FileStatus.map(fileStatusFromJson);
      return { dirList: { partialListing: entries, remainingEntries: value!.remainingEntries ?? 0 } };
    }
    case 'getBlockLocations': {
      const list = value!.BlockLocation as RecordedApacheJson[] | undefined;
      return { locations: list === undefined ? locatedBlocksFromJson(value!) : blockLocationsFromJson(list) };
    }
    case 'getContentSummary':
      return { summary: { ...quotaUsageFromJson(value!), erasureCodingPolicy: value!.ecPolicy } };
    case 'getQuotaUsage':
      return { usage: quotaUsageFromJson(value!) };
    case 'getServerDefaults':
      return { serverDefaults: { ...(value as object), policyId: value!.defaultStoragePolicyId } };
    case 'getErasureCodingPolicies':
      return { ecPolicies: (value!.ErasureCodingPolicyInfo! as RecordedApacheJson[]).map(ecPolicyFromJson) };
    case 'getStoragePolicies':
      return { policies: (value!.BlockStoragePolicy! as RecordedApacheJson[]).map(storagePolicyFromJson) };
    case 'getStoragePolicy':
      return { storagePolicy: storagePolicyFromJson(value!) };
    case 'getErasureCodingCodecs':
      return { codec: Object.entries(value!).map(([codec, coders]) => ({ codec, coders })) };
    case 'getDelegationToken':
      return { token: value ?? undefined };
    case 'getFsStats':
      return value;
    case 'getAclStatus':
      return { result: aclFrom(value!) };
    case 'getXAttrs':
      return { xAttrs: (value as unknown as RecordedXAttr[]).map(xattrFrom) };
    case 'listXAttrs':
      return { xAttrs: (JSON.parse(String(value)) as string[]).map((name) => xattrFrom({ name, value: null })) };
    default:
      return { result: value };
  }
}

interface RecordedXAttr {
  readonly name: string;
  readonly value: string | null;
}

function xattrFrom({ name, value }: RecordedXAttr): object {
  const decoded = value === null ? undefined : decodeXAttrValue(value);
  return parseXAttrName(name, isFailure(decoded) ? undefined : decoded);
}

function aclFrom({ owner, group, stickyBit, entries, permission }: RecordedApacheJson): object {
  const parsed = parseAclSpec(String(entries), true);
  const perm = Number.parseInt(String(permission), 8);
  return {
    owner,
    group,
    sticky: stickyBit,
    entries: isFailure(parsed) ? [] : aclToProto(parsed),
    permission: { perm },
  };
}
