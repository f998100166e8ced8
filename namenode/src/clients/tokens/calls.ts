import type { Clock } from '@rfs/base/env';
import { Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { TokenProto } from '@rfs/protocol/messages';
import type { CallContext, ReplySink } from '@rfs/protocol/service';
import {
  DELEGATION_TOKEN_KIND,
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  describeDelegationToken,
  fitsHadoopTokenFormat,
  isSamePassword,
} from '@rfs/protocol/tokens';
import {
  CommandKind,
  checkSuperuser,
  type IssuedToken,
  listTokens,
  revocationsSince,
  type StateMachine,
} from '../../namespace/index.js';
import { type ClientScanScheduler, CommandReplySink, type Proposer, runInSlices } from '../../runtime/index.js';
import type { CallDeclarations } from '../call-declaration.js';
import { emptyResponse } from '../single-command-call.js';
import { checkTokenNames, type TokenConfig, type TokenSigner } from './signer.js';

export interface TokenDeps {
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly proposer: Proposer;
  readonly signer: TokenSigner;
  readonly scans: ClientScanScheduler;
  readonly config: { readonly tokens: TokenConfig };
  /** The short name of a Kerberos principal. */
  readonly shortName: (principal: string) => string;
}

/** The rows that one call of rfsListTokens reads. */
const PAGE_ROWS = 1000;

/** Get, renew, cancel and list delegation tokens (FSNamesystem.getDelegationToken and the two after it). */
export const delegationTokenCalls = {
  getDelegationToken: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: {
      command: 'getDelegationToken',
      source: (_request, response) => tokenName(response?.token),
      allowed: ({ token }) => token !== undefined || undefined,
    },
    handler: (deps, request, context, caller, sink) => {
      const { enabled, maxLifetimeMs, renewIntervalMs, maxPerUser } = deps.config.tokens;
      if (!enabled) {
        sink.reply({ token: undefined });
        return;
      }
      const { rfsOwner, rfsLifetimeMs } = request;
      const owner = rfsOwner === undefined ? context : { user: rfsOwner, realUser: undefined, groups: undefined };
      // The owner's name may be an address. Shortened like a principal, it would name another user.
      const renewer = ['', owner.user].includes(request.renewer) ? request.renewer : deps.shortName(request.renewer);
      const refusal =
        checkNotByToken(context, 'issued') ??
        (rfsOwner === undefined && rfsLifetimeMs === undefined ? undefined : checkSuperuser(caller)) ??
        checkTokenNames(owner, renewer) ??
        checkTokenNames(context, '');
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const command = {
        owner: owner.user,
        renewer,
        lifetimeMs: rfsLifetimeMs ?? maxLifetimeMs,
        intervalMs: rfsLifetimeMs ?? renewIntervalMs,
        limit: maxPerUser,
        issuers: credentialIssuersOf(context, owner.user),
        apacheRealUser: fitsHadoopTokenFormat(owner.user, owner.groups) ? (owner.realUser ?? '') : undefined,
      };
      const names = { owner: owner.user, renewer, realUser: owner.realUser ?? '', groups: owner.groups };
      const respond = (issued: IssuedToken) => ({
        token: deps.signer.sign({ ...names, ...issued }, DELEGATION_TOKEN_KIND, ''),
      });
      deps.proposer.propose(CommandKind.ISSUE_TOKEN, command, caller, context, new CommandReplySink(sink, respond));
    },
  },
  renewDelegationToken: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: { command: 'renewDelegationToken', source: ({ token }) => tokenName(token) },
    handler: (deps, { token }, context, caller, sink) => {
      const found = checkNotByToken(context, 'renewed') ?? decodeDelegationTokenIdentifier(token);
      if (isFailure(found)) {
        sink.fail(found);
        return;
      }
      const { enabled, renewIntervalMs } = deps.config.tokens;
      const replies = naming(found, sink);
      if (enabled && !isSamePassword(token.password, deps.signer.passwordOf(token.identifier, found))) {
        replies.fail(
          failure('AccessControlException', `${caller.user} is trying to renew a token with wrong password`),
        );
        return;
      }
      const command = {
        sequenceNumber: found.sequenceNumber,
        issueDateMs: found.issueDateMs,
        intervalMs: renewIntervalMs,
      };
      const respond = (newExpiryTime: number) => ({ newExpiryTime });
      deps.proposer.propose(CommandKind.RENEW_TOKEN, command, caller, context, new CommandReplySink(replies, respond));
    },
  },
  cancelDelegationToken: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: {
      command: 'cancelDelegationToken',
      source: ({ token, rfsOwner }) => (rfsOwner === undefined ? tokenName(token) : `all tokens of ${rfsOwner}`),
    },
    handler: (deps, request, context, caller, sink) => {
      const { rfsOwner: owner } = request;
      if (owner !== undefined) {
        const refusal = checkSuperuser(caller);
        if (refusal !== undefined) sink.fail(refusal);
        else
          deps.proposer.propose(
            CommandKind.REVOKE_TOKENS,
            { owner },
            caller,
            context,
            new CommandReplySink(sink, emptyResponse),
          );
        return;
      }
      const found = decodeDelegationTokenIdentifier(request.token);
      if (isFailure(found)) {
        sink.fail(found);
        return;
      }
      const command = { sequenceNumber: found.sequenceNumber, issueDateMs: found.issueDateMs };
      deps.proposer.propose(
        CommandKind.CANCEL_TOKEN,
        command,
        caller,
        context,
        new CommandReplySink(naming(found, sink), emptyResponse),
      );
    },
  },
  rfsListTokens: {
    route: 'COORDINATED',
    target: 'ROOT',
    audit: { command: 'listTokens', source: ({ user }) => user },
    handler: ({ machine, clock }, request, _context, caller, sink) => {
      const user = request.user ?? (caller.superuserByRight ? undefined : caller.user);
      const refusal = user === caller.user ? undefined : checkSuperuser(caller);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const { found, lastNumber } = listTokens(machine.tree.store, request.startAfter ?? 0, PAGE_ROWS);
      const tokens = found.filter(
        ({ owner, issuers, expiryMs }) =>
          expiryMs >= clock.nowMs() && (user === undefined || owner === user || issuers.includes(user)),
      );
      sink.reply({ tokens, nextAfter: lastNumber });
    },
  },
  rfsListRevocations: {
    route: 'COORDINATED',
    target: 'ROOT',
    audit: 'NONE',
    handler: ({ machine, scans }, request, _context, caller, sink) =>
      runInSlices(
        scans,
        revocationsSince(machine.tree.store, request.sinceMs),
        (revocations) => sink.reply({ revocations }),
        (refusal) => sink.fail(refusal),
        caller.user,
      ),
  },
} satisfies CallDeclarations<TokenDeps>;

/** The other users whose credentials obtain a token or key for `owner`. Revoking any of them invalidates it. */
export function credentialIssuersOf({ user, realUser = user }: CallContext, owner: string): string[] {
  return [...new Set([user, realUser])].filter((name) => name !== owner);
}

/**
 * Refuses a caller who authenticated with a token, who could otherwise keep their access forever
 * (FSNamesystem.isAllowedDelegationTokenOp).
 */
function checkNotByToken({ authMethod }: CallContext, what: string): Failure | undefined {
  if (authMethod !== 'TOKEN') return undefined;
  return failure(
    'IOException',
    `Delegation Token can be ${what} only with kerberos or web authentication`,
    'TOKEN_LOGIN',
  );
}

/** Adds the token to the refusals that are about it, as HDFS does. The log has only its number. */
function naming<Response>(token: DelegationTokenIdentifier, sink: ReplySink<Response>): ReplySink<Response> {
  return {
    reply: (response, stateId) => sink.reply(response, stateId),
    fail: (refusal, stateId) => {
      const { code, message } = refusal;
      const isAboutToken = code === 'InvalidToken' || code === 'AccessControlException';
      const named = message.replace(/ a token(?= with)|$/, (words) => `${words} (${describeDelegationToken(token)})`);
      sink.fail(isAboutToken ? new Failure(code, named) : refusal, stateId);
    },
  };
}

/** DelegationTokenIdentifier.toStringStable. It has nothing secret. */
function tokenName(token: TokenProto | undefined): string | undefined {
  const found = token && decodeDelegationTokenIdentifier(token);
  if (found === undefined || isFailure(found)) return undefined;
  return `HDFS_DELEGATION_TOKEN token ${found.sequenceNumber} for ${found.owner} with renewer ${found.renewer}`;
}
