import { type Failure, isFailure } from '@rfs/base/failure';
import {
  type AclEntry,
  AclScope,
  aclFromProto,
  isMinimalAcl,
  SATISFY_STORAGE_POLICY_XATTR,
} from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { XAttrProto_XAttrNamespaceProto as XAttrNamespace, type XAttrProto } from '@rfs/protocol/messages';
import {
  type Caller,
  CommandKind,
  getXAttrs,
  isSameXAttr,
  isTieringXAttr,
  type StateMachine,
  type XAttr,
  xattrSize,
} from '../../namespace/index.js';
import {
  attributeChangeCallTraits,
  type CallDeclarations,
  liveOrSnapshotTreeFor,
  pathReadCallTraits,
} from '../call-declaration.js';
import type { ClientCallConfig } from '../config.js';
import { createCommandHandler, emptyResponse, type MutatingCallDeps } from '../single-command-call.js';
import { checkAclsEnabled } from './acls.js';
import { checkStoragePolicyAllowed, checkTieringAvailable } from './storage-policies.js';

export interface XAttrDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly config: ClientCallConfig;
}

type Refusal = Failure<ExceptionCode>;

/** The meaning of a request without an attribute: protobuf's default values. */
const UNNAMED: XAttrProto = { namespace: XAttrNamespace.USER, name: '', value: undefined };

/** FSDirXAttrOp.checkXAttrsConfigFlag */
function checkEnabled({ config }: XAttrDeps): Refusal | undefined {
  if (config.xattrsEnabled) return undefined;
  return failure(
    'IOException',
    'The XAttr operation has been rejected.  Support for XAttrs has been disabled by setting ' +
      'dfs.namenode.xattrs.enabled to false.',
  );
}

/** FSDirXAttrOp.checkXAttrSize */
function checkSize({ name, value }: XAttrProto, { config }: XAttrDeps): Refusal | undefined {
  const bytes = xattrSize(name, value);
  if (bytes <= config.maxXAttrBytes) return undefined;
  return failure(
    'HadoopIllegalArgumentException',
    `The XAttr is too big. The maximum combined size of the name and value is ${config.maxXAttrBytes}, but the total ` +
      `size is ${bytes}`,
  );
}

/** Refuses an attribute that the settings or the build do not allow. */
function checkSettable(xAttr: XAttrProto, deps: XAttrDeps, caller: Caller): Failure | undefined {
  const unsupported = isTieringXAttr(xAttr) ? checkTieringAvailable(`The attribute ${xAttr.name}`, deps) : undefined;
  return checkEnabled(deps) ?? checkSize(xAttr, deps) ?? unsupported ?? checkSatisfy(xAttr, deps, caller);
}

/** Like `checkSettable`, for attributes that must all be in the user namespace. */
export function checkUserXAttrs(xAttrs: readonly XAttrProto[], deps: XAttrDeps, caller: Caller): Failure | undefined {
  const other = xAttrs.find(({ namespace }) => namespace !== XAttrNamespace.USER);
  if (other === undefined) return xAttrs.map((xAttr) => checkSettable(xAttr, deps, caller)).find(isFailure);
  return failure('HadoopIllegalArgumentException', `The attribute ${other.name} is not in the user namespace`);
}

/** Setting this attribute has the same effect as satisfyStoragePolicy. */
function checkSatisfy(xAttr: XAttrProto, deps: XAttrDeps, caller: Caller): Failure | undefined {
  return isSameXAttr(xAttr, SATISFY_STORAGE_POLICY_XATTR)
    ? checkStoragePolicyAllowed('satisfy', deps, caller)
    : undefined;
}

/** An empty value is left out, as in HDFS. */
function xattrMessage({ namespace, name, value }: XAttr): XAttrProto {
  return { namespace: namespace as XAttrProto['namespace'], name, value: value.length === 0 ? undefined : value };
}

/** Extended attributes (FSDirXAttrOp). */
export const xattrCalls = {
  getXAttrs: {
    ...pathReadCallTraits('getXAttrs'),
    handler: (deps, request, _context, caller, sink) => {
      const found =
        checkEnabled(deps) ?? getXAttrs(liveOrSnapshotTreeFor(deps, request.src), caller, request.src, request.xAttrs);
      if (isFailure(found)) sink.fail(found);
      else sink.reply({ xAttrs: found.map(xattrMessage) });
    },
  },
  listXAttrs: {
    ...pathReadCallTraits('listXAttrs'),
    handler: (deps, request, _context, caller, sink) => {
      const found = checkEnabled(deps) ?? getXAttrs(liveOrSnapshotTreeFor(deps, request.src), caller, request.src, []);
      if (isFailure(found)) sink.fail(found);
      else sink.reply({ xAttrs: found.map(xattrMessage) });
    },
  },
  setXAttr: {
    ...attributeChangeCallTraits('setXAttr', 'AT_MOST_ONCE'),
    handler: createCommandHandler({
      kind: CommandKind.SET_XATTR,
      what: ({ src }) => `Cannot set XAttr on ${src}`,
      check: ({ xAttr = UNNAMED, rfsBatch }, deps, caller) =>
        checkSettable(xAttr, deps, caller) ??
        checkUserXAttrs(rfsBatch?.xAttrs ?? [], deps, caller) ??
        checkBatchAcl(aclFromProto(rfsBatch?.acl ?? []), deps),
      command: ({ src, xAttr = UNNAMED, flag = 0, rfsBatch }, { config }) => ({
        path: src,
        namespace: xAttr.namespace,
        name: xAttr.name,
        value: xAttr.value,
        flags: flag,
        limit: config.maxXAttrs,
        batch: rfsBatch && { xattrs: rfsBatch.xAttrs, ifVersion: rfsBatch.ifVersion, acl: aclFromProto(rfsBatch.acl) },
      }),
      respond: emptyResponse,
    }),
  },
  removeXAttr: {
    ...attributeChangeCallTraits('removeXAttr', 'AT_MOST_ONCE'),
    handler: createCommandHandler({
      kind: CommandKind.REMOVE_XATTR,
      what: ({ src }) => `Cannot remove XAttr entry on ${src}`,
      check: (_request, deps) => checkEnabled(deps),
      command: ({ src, xAttr = UNNAMED }) => ({ path: src, namespace: xAttr.namespace, name: xAttr.name }),
      respond: emptyResponse,
    }),
  },
} satisfies CallDeclarations<XAttrDeps>;

/** An ACL that is only a mode does not need support for ACLs. */
function checkBatchAcl(acl: readonly AclEntry[], deps: XAttrDeps): Failure<ExceptionCode> | undefined {
  const isMode = isMinimalAcl(acl) && acl.every(({ scope, name }) => scope === AclScope.ACCESS && name === '');
  return acl.length === 0 || isMode ? undefined : checkAclsEnabled(deps);
}
