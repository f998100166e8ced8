import type { Random } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { S3_TOKEN_SEQUENCE_NUMBER } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { CallContext } from '@rfs/protocol/service';
import { ANONYMOUS_S3_KEY, DELEGATION_TOKEN_KIND } from '@rfs/protocol/tokens';
import {
  ACCESS_KEY_ID_LENGTH,
  CommandKind,
  checkSuperuser,
  findS3Key,
  findValidS3Key,
  listS3AccessKeyIds,
  s3AccessKeyIdsOfUser,
} from '../../namespace/index.js';
import { CommandReplySink } from '../../runtime/index.js';
import { auditOnlyRefusals } from '../audit/rule.js';
import type { CallDeclarations } from '../call-declaration.js';
import { emptyResponse } from '../single-command-call.js';
import { credentialIssuersOf, type TokenDeps } from './calls.js';
import { checkTokenNames } from './signer.js';

export interface S3KeyDeps extends TokenDeps {
  readonly random: Random;
}

const ANONYMOUS_ROW = { user: ANONYMOUS_S3_KEY.user, groups: { names: [] }, createdMs: 0, expiresMs: undefined };
const ID_PREFIX = 'RFS';
const ID_ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const PAGE_KEYS = 1000;
/** The last date that JavaScript has. */
const NEVER_MS = 8.64e15;

/** The keys with which users sign requests to `rfs s3` (docs/use/s3.md). */
export const s3KeyCalls = {
  rfsCreateS3Key: {
    route: 'AT_MOST_ONCE',
    target: 'ROOT',
    audit: {
      command: 'createS3Key',
      source: (_request, response) => response?.accessKeyId,
      destination: ({ user }, response) => response?.user ?? user,
    },
    handler: (deps, request, context, caller, sink) => {
      const user = request.user ?? context.user;
      const isOwn = user === context.user;
      const groups = isOwn ? context.groups : undefined;
      const accessKeyId = newAccessKeyId(deps.random);
      const refusal =
        checkNotByToken(context) ??
        checkNotByProxy(context) ??
        (isOwn ? undefined : checkSuperuser(caller)) ??
        checkTokenNames({ user, realUser: accessKeyId, groups }, context.user);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const command = {
        accessKeyId,
        user,
        groups: groups && { names: [...groups] },
        issuers: credentialIssuersOf(context, user),
        lifetimeMs: request.lifetimeMs,
      };
      // A retried call gets the id of its first attempt.
      const respond = (id: string) => ({ accessKeyId: id, user, secretKey: deps.signer.s3SecretOf(id, user) });
      deps.proposer.propose(CommandKind.CREATE_S3_KEY, command, caller, context, new CommandReplySink(sink, respond));
    },
  },
  rfsListS3Keys: {
    route: 'COORDINATED',
    target: 'ROOT',
    audit: { command: 'listS3Keys', source: ({ user }) => user },
    handler: ({ machine }, request, _context, caller, sink) => {
      const user = request.user ?? (caller.superuserByRight ? undefined : caller.user);
      const refusal = user === caller.user ? undefined : checkSuperuser(caller);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const { store } = machine.tree;
      const ids =
        user === undefined
          ? listS3AccessKeyIds(store, request.startAfter ?? '', PAGE_KEYS)
          : s3AccessKeyIdsOfUser(store, user);
      const keys = ids.flatMap((accessKeyId) => {
        const row = findS3Key(store, accessKeyId);
        return row === undefined
          ? []
          : [{ accessKeyId, user: row.user, createdMs: row.createdMs, expiresMs: row.expiresMs }];
      });
      sink.reply({ keys, nextAfter: ids.length === PAGE_KEYS ? ids.at(-1) : undefined });
    },
  },
  rfsRevokeS3Key: {
    route: 'AT_MOST_ONCE',
    target: 'ROOT',
    audit: { command: 'revokeS3Key', source: ({ accessKeyId }) => accessKeyId },
    handler: (deps, { accessKeyId }, context, caller, sink) => {
      const command = { accessKeyId, user: caller.superuserByRight ? undefined : caller.user };
      deps.proposer.propose(
        CommandKind.REVOKE_S3_KEY,
        command,
        caller,
        context,
        new CommandReplySink(sink, emptyResponse),
      );
    },
  },
  rfsGetS3Secret: {
    route: 'LEADER',
    target: 'ROOT',
    // Gateways poll every second for each key in use, so only refusals are logged.
    audit: { command: 'getS3Secret', source: ({ accessKeyId }) => accessKeyId, allowed: auditOnlyRefusals },
    handler: (deps, { accessKeyId }, context, caller, sink) => {
      const refusal = checkSuperuser(caller) ?? checkNotByToken(context);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const row =
        accessKeyId === ANONYMOUS_S3_KEY.accessKeyId
          ? ANONYMOUS_ROW
          : findValidS3Key(deps.machine.tree.store, accessKeyId, deps.clock.nowMs());
      if (row === undefined) {
        sink.reply({ secret: undefined });
        return;
      }
      const { signer, config } = deps;
      const { user, groups, createdMs, expiresMs = NEVER_MS } = row;
      const names = { owner: user, renewer: '', realUser: accessKeyId, groups: groups?.names };
      const content = {
        ...names,
        issueDateMs: createdMs,
        maxDateMs: expiresMs,
        sequenceNumber: S3_TOKEN_SEQUENCE_NUMBER,
      };
      const token = config.tokens.enabled ? signer.sign(content, DELEGATION_TOKEN_KIND, '') : undefined;
      sink.reply({ secret: { user, secretKey: signer.s3SecretOf(accessKeyId, user), token } });
    },
  },
} satisfies CallDeclarations<S3KeyDeps>;

/** A key would outlive the token, so its holder could keep their access forever. */
function checkNotByToken({ authMethod }: CallContext): Failure | undefined {
  if (authMethod !== 'TOKEN') return undefined;
  const next = 'Log in with Kerberos, OIDC or a certificate of the cluster';
  return failure('AccessControlException', `An S3 key cannot be created with a delegation token. ${next}`);
}

/** The key would outlive the right to act for the user, and work from any host. */
function checkNotByProxy({ user, realUser }: CallContext): Failure | undefined {
  if (realUser === undefined) return undefined;
  return failure(
    'AccessControlException',
    `${realUser} can impersonate ${user}, but a proxy user cannot create S3 keys`,
  );
}

function newAccessKeyId(random: Random): string {
  let id = ID_PREFIX;
  while (id.length < ACCESS_KEY_ID_LENGTH) id += ID_ALPHABET[random.below(ID_ALPHABET.length)];
  return id;
}
