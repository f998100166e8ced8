import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { type Edek, edekFromJson, edekToJson } from '@rfs/client/kms';
import { type ExceptionCode, refusalError } from '@rfs/protocol/exceptions';
import type { Identity } from '@rfs/protocol/service';
import { tokenFromUrlString, tokenUrlString } from '@rfs/protocol/tokens';
import type { Caller, KeyPermission, KmsAcls, KmsDelegationTokens, KmsPermission } from '../access/index.js';
import type { EncryptionZoneKey, KeyStore, KeyVersion } from '../keys/index.js';

/** An authenticated request, and its reply. */
export interface KmsRequestContext {
  readonly keys: KeyStore;
  readonly tokens: KmsDelegationTokens;
  readonly acls: KmsAcls;
  readonly clock: Clock;
  /** The user name of a principal. */
  readonly shortName: (principal: string) => string;
  readonly caller: Caller;
  readonly identity: Identity;
  /** The name of the operation. */
  readonly operation: string;
  /** The key or the version of a key that the request is about; empty when there is none. */
  readonly name: string;
  readonly query: URLSearchParams;
  readonly body: unknown;
}

export interface KmsOperation {
  /** The operation's name in the audit log and in errors (KMS.KMSOp). */
  readonly name: string;
  /** The method and the path below /kms/v1/, with `*` for a name. After a `?`, the parameter `op` or `eek_op`. */
  readonly route: string;
  /** The caller needs one of these permissions. If the list is empty, `run` checks access. */
  readonly needs: readonly KmsPermission[];
  readonly status?: number;
  /** Raises the limit on the body. `authorize` runs before the body is read, and throws FailureError. */
  readonly largeBody?: { readonly maxBytes: number; authorize(call: KmsRequestContext): void };
  /** Returns the JSON of the response. Throws FailureError. */
  run(call: KmsRequestContext): unknown;
}

/** The maximum number of EDEKs in one call (KMS.MAX_NUM_PER_BATCH). */
const MAX_BATCH = 10_000;
/** The attribute of a key that names its ACLs. */
const ACL_NAME = 'key.acl.name';

function refuse(code: ExceptionCode, text: string): never {
  throw refusalError(code, text);
}

/** Throws unless the caller has one of the permissions. */
export function checkPermission(
  { acls, caller, operation, name }: KmsRequestContext,
  needs: readonly KmsPermission[],
): void {
  const refusing = needs.map((permission) => acls.findRefusingAcl(caller, permission));
  if (needs.length === 0 || refusing.includes(undefined)) return;
  const why = refusing[0]?.endsWith('blacklist.DECRYPT_EEK') ? ", which has HDFS's superusers by default" : '';
  const text = `User:${caller.user} not allowed to do '${operation}'${name && ` on '${name}'`}`;
  refuse('AuthorizationException', `${text}. See ${refusing[0]} in kms-acls.xml${why}`);
}

/** Throws unless the caller has the permission for the key. Returns the key, if it exists. */
function allowed(
  { acls, caller, keys }: KmsRequestContext,
  permission: KeyPermission,
  name: string,
  aclName?: string,
): EncryptionZoneKey | undefined {
  const key = keys.get(name);
  const named = aclName ?? key?.attributes?.[ACL_NAME] ?? name;
  const refusing = acls.refusingKey(caller, permission, named);
  if (refusing === undefined) return key;
  const text = `User [${caller.user}] is not authorized to perform [${permission}] on key with ACL name [${named}]!!`;
  return refuse('AuthorizationException', `${text} See ${refusing} in kms-acls.xml`);
}

/** Like `allowed`, but a key that does not exist has no ACL (KeyAuthorizationKeyProvider.doAccessCheck). */
function allowedOrMissing(
  call: KmsRequestContext,
  permission: KeyPermission,
  name: string,
): EncryptionZoneKey | undefined {
  return call.keys.get(name) && allowed(call, permission, name);
}

/** A field of the request's JSON object, which may be missing. */
function textIn({ body }: KmsRequestContext, field: string): string | undefined {
  const value: unknown = Object(body)[field] ?? undefined;
  if (value === undefined || typeof value === 'string') return value;
  return refuse('IllegalArgumentException', `Parameter '${field}' must be a string`);
}

/** The key material that the caller supplied for a new version, if any. */
function materialIn(call: KmsRequestContext): Buffer | undefined {
  const material = textIn(call, 'material');
  if (material !== undefined) checkPermission(call, ['SET_KEY_MATERIAL']);
  return material === undefined ? undefined : Buffer.from(material, 'base64');
}

function attributesIn({ body }: KmsRequestContext): Record<string, string> {
  const entries = Object.entries(Object(Object(body).attributes));
  if (entries.every(([, value]) => typeof value === 'string'))
    return Object.fromEntries(entries) as Record<string, string>;
  return refuse('IllegalArgumentException', 'The attributes of a key must be strings');
}

function validEdek(keyName: string, json: unknown): Edek {
  return (
    edekFromJson(keyName, json) ?? refuse('IllegalArgumentException', `This is not an encrypted key of '${keyName}'`)
  );
}

/** The EDEK in a request for a key version. Throws unless the caller has the permission for that key. */
function edekIn(call: KmsRequestContext, permission: KeyPermission): [keyName: string, edek: Edek] {
  const keyName = textIn(call, 'name') ?? '';
  allowed(call, permission, keyName);
  const encryptedKeyVersion = { material: textIn(call, 'material') };
  return [keyName, validEdek(keyName, { versionName: call.name, iv: textIn(call, 'iv'), encryptedKeyVersion })];
}

/**
 * A key version as JSON. Key material is included only for callers with the GET permission. A missing version gives an
 * empty object.
 */
function versionJson({ acls, caller }: KmsRequestContext, version: KeyVersion | undefined): object {
  if (version === undefined) return {};
  const material = acls.findRefusingAcl(caller, 'GET') === undefined ? version.material.toString('base64url') : null;
  return { name: version.key.name, versionName: version.versionName, material };
}

function metadataJson(call: KmsRequestContext, name: string): object {
  const key = allowedOrMissing(call, 'READ', name);
  if (key === undefined) return {};
  const { cipher, length, description = null, attributes, created, materials } = key;
  return { name, cipher, length, description, attributes, created, versions: materials.length };
}

function tokenIn({ query }: KmsRequestContext) {
  const token = tokenFromUrlString(query.get('token') ?? '');
  return isFailure(token) ? refuse('IllegalArgumentException', 'The parameter token is not a delegation token') : token;
}

/** A caller who authenticated with a token must not obtain credentials that outlive it. */
function checkNotByToken({ identity }: KmsRequestContext): void {
  if (identity.authMethod !== 'TOKEN') return;
  refuse(
    'AccessControlException',
    'A client that authenticated with a token cannot obtain or renew a delegation token',
  );
}

function createKey(call: KmsRequestContext): object {
  const { keys, name, clock } = call;
  const attributes = attributesIn(call);
  attributes[ACL_NAME] ||= name;
  allowed(call, 'MANAGEMENT', name, attributes[ACL_NAME]);
  const cipher = textIn(call, 'cipher') ?? 'AES/CTR/NoPadding';
  const wanted = {
    name,
    cipher,
    length: Object(call.body).length || 128,
    description: textIn(call, 'description'),
    attributes,
  };
  return versionJson(call, keys.create(wanted, materialIn(call), clock.nowMs()));
}

function generate(call: KmsRequestContext): object[] {
  const { keys, name, query } = call;
  const count = Number(query.get('num_keys') ?? 1);
  if (!Number.isInteger(count) || count < 0 || count > MAX_BATCH) {
    refuse('IllegalArgumentException', `num_keys must be between 0 and ${MAX_BATCH}`);
  }
  allowed(call, 'GENERATE_EEK', name);
  return Array.from({ length: count }, () => edekToJson(name, keys.generate(name)));
}

function reencryptBatch(call: KmsRequestContext): object[] {
  const { keys, name, body } = call;
  if (!Array.isArray(body) || body.length > MAX_BATCH) {
    refuse('IllegalArgumentException', `Expected a list of up to ${MAX_BATCH} encrypted keys`);
  }
  return body.map((json) => edekToJson(name, keys.reencrypt(name, validEdek(name, json))));
}

/** The REST protocol of Hadoop's KMS. */
export const KMS_OPERATIONS: readonly KmsOperation[] = [
  { name: 'CREATE_KEY', route: 'POST keys', needs: ['CREATE'], status: 201, run: createKey },
  {
    name: 'ROLL_NEW_VERSION',
    route: 'POST key/*',
    needs: ['ROLLOVER'],
    run(call) {
      allowed(call, 'MANAGEMENT', call.name);
      return versionJson(call, call.keys.roll(call.name, materialIn(call)));
    },
  },
  {
    name: 'DELETE_KEY',
    route: 'DELETE key/*',
    needs: ['DELETE'],
    run(call) {
      allowed(call, 'MANAGEMENT', call.name);
      call.keys.delete(call.name);
    },
  },
  {
    // Clients send this after they roll or delete a key. This KMS has no cache, so there is nothing to invalidate.
    name: 'INVALIDATE_CACHE',
    route: 'POST key/*/_invalidatecache',
    needs: ['ROLLOVER', 'DELETE'],
    run: (call) => void allowedOrMissing(call, 'MANAGEMENT', call.name),
  },
  { name: 'GET_KEYS', route: 'GET keys/names', needs: ['GET_KEYS'], run: ({ keys }) => keys.names() },
  {
    name: 'GET_KEYS_METADATA',
    route: 'GET keys/metadata',
    needs: ['GET_METADATA'],
    run: (call) => call.query.getAll('key').map((name) => metadataJson(call, name)),
  },
  ...['GET key/*', 'GET key/*/_metadata'].map(
    (route): KmsOperation => ({
      name: 'GET_METADATA',
      route,
      needs: ['GET_METADATA'],
      run: (call) => metadataJson(call, call.name),
    }),
  ),
  {
    name: 'GET_CURRENT_KEY',
    route: 'GET key/*/_currentversion',
    needs: ['GET'],
    run: (call) => versionJson(call, allowed(call, 'READ', call.name) && call.keys.current(call.name)),
  },
  {
    name: 'GET_KEY_VERSIONS',
    route: 'GET key/*/_versions',
    needs: ['GET'],
    run(call) {
      allowed(call, 'READ', call.name);
      return call.keys.versionsOf(call.name).map((version) => versionJson(call, version));
    },
  },
  {
    name: 'GET_KEY_VERSION',
    route: 'GET keyversion/*',
    needs: ['GET'],
    run(call) {
      const version = call.keys.version(call.name);
      if (version !== undefined) allowed(call, 'READ', version.key.name);
      return versionJson(call, version);
    },
  },
  { name: 'GENERATE_EEK', route: 'GET key/*/_eek?generate', needs: ['GENERATE_EEK'], run: generate },
  {
    name: 'REENCRYPT_EEK_BATCH',
    route: 'POST key/*/_reencryptbatch',
    needs: ['GENERATE_EEK'],
    largeBody: { maxBytes: 8 << 20, authorize: (call) => void allowed(call, 'GENERATE_EEK', call.name) },
    run: reencryptBatch,
  },
  {
    name: 'REENCRYPT_EEK',
    route: 'POST keyversion/*/_eek?reencrypt',
    needs: ['GENERATE_EEK'],
    run(call) {
      const [name, edek] = edekIn(call, 'GENERATE_EEK');
      return edekToJson(name, call.keys.reencrypt(name, edek));
    },
  },
  {
    name: 'DECRYPT_EEK',
    route: 'POST keyversion/*/_eek?decrypt',
    needs: ['DECRYPT_EEK'],
    run(call) {
      const [name, edek] = edekIn(call, 'DECRYPT_EEK');
      return { name, versionName: 'EK', material: Buffer.from(call.keys.decrypt(name, edek)).toString('base64url') };
    },
  },
  {
    name: 'GET_DELEGATION_TOKEN',
    route: 'GET ?getdelegationtoken',
    needs: [],
    run(call) {
      checkNotByToken(call);
      const renewer = call.shortName(call.query.get('renewer') ?? call.caller.user);
      const token = { ...call.tokens.issue(call.identity, renewer), service: call.query.get('service') ?? '' };
      return { Token: { urlString: tokenUrlString(token) } };
    },
  },
  {
    name: 'RENEW_DELEGATION_TOKEN',
    route: 'PUT ?renewdelegationtoken',
    needs: [],
    run(call) {
      checkNotByToken(call);
      return { long: call.tokens.renew(tokenIn(call), call.caller.user) };
    },
  },
  {
    name: 'CANCEL_DELEGATION_TOKEN',
    route: 'PUT ?canceldelegationtoken',
    needs: [],
    run: (call) => call.tokens.cancel(tokenIn(call), call.caller.user),
  },
];
