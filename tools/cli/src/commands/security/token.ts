import { resolve } from 'node:path';
import { types } from '@rfs/base/config';
import { FailureError, orThrow } from '@rfs/base/failure';
import { escapeLine, quoteShellWord } from '@rfs/base/text';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { RfsListTokensResponseProto, TokenProto } from '@rfs/protocol/messages';
import {
  DELEGATION_TOKEN_KIND,
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  readTokenFile,
  tokenUrlString,
} from '@rfs/protocol/tokens';
import type { CommandContext } from '../../contract/index.js';
import { UsageError } from '../../options/index.js';
import { formatTableLines } from '../../text/index.js';
import { type AdminCommandOutput, createAdminCommand } from '../dfsadmin/admin-command.js';
import type { DfsAdminClient } from '../dfsadmin/connection.js';
import { saveToken } from './save-token.js';

const HELP = `rfs token create [USER] | list [USER] | show FILE | renew FILE | cancel FILE | revoke USER

A delegation token authenticates a program as a user of a secure cluster. Hadoop's clients and rfs read it from the file
in HADOOP_TOKEN_FILE_LOCATION. Keep the file as secret as a password.

create issues a token for you, like "hdfs fetchdt". A superuser can issue one for any USER.

list shows the valid tokens that USER owns or obtained for others. Without USER, it shows your own tokens, or all tokens
if you are a superuser.

show prints the tokens in a file. renew extends a token, and cancel invalidates it.

revoke invalidates all tokens and S3 keys that USER owns or obtained for others. It requires superuser privileges.`;

/** The default lifetime of a token for another user, which --lifetime overrides. */
const LIFETIME = '30d';
const NO_TOKEN: TokenProto = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };

interface TokenOptions {
  readonly out?: string | undefined;
  readonly lifetime?: string | undefined;
  readonly renewer: string;
  readonly url: boolean;
}

type Action = (
  word: string | undefined,
  options: TokenOptions,
  admin: DfsAdminClient,
  context: CommandContext,
) => Promise<AdminCommandOutput>;

const ACTIONS: Readonly<Record<string, Action>> = {
  async create(user, { out, lifetime, renewer }, admin, { workingDirectory }) {
    const rfsLifetimeMs = lifetimeOf(lifetime ?? (user === undefined ? undefined : LIFETIME));
    const { token } = await admin.namenodes
      .call('getDelegationToken', { renewer, rfsOwner: user, rfsLifetimeMs })
      .catch((error: Error) => {
        if (!(error instanceof FailureError && hasSubcode(error.failure, 'TOKEN_LOGIN'))) throw error;
        const next =
          'Unset HADOOP_TOKEN_FILE_LOCATION, and log in with Kerberos or with the certificate in RFS_TLS_DIRECTORY';
        throw new FailureError({
          code: 'IOException',
          message: `a client that authenticated with a token cannot obtain another token. ${next}`,
        });
      });
    if (token === undefined) throw new UsageError(`${admin.uri} is an insecure cluster, so it issues no tokens`);
    const facts = factsOf(token);
    // Apache's namenode ignores the request for another user, and returns a token of the caller.
    if (user !== undefined && facts.owner !== user)
      throw new UsageError(`${admin.uri} does not issue tokens for other users`);
    const file = resolve(workingDirectory, out ?? `${facts.owner.replaceAll('/', '_')}.token`);
    await saveToken(file, token, new URL(admin.uri).host, admin.config).catch((error: Error) => {
      throw new UsageError(`the token cannot be saved: ${error.message}`);
    });
    const renewal = facts.renewer
      ? `can be renewed until ${facts.maxDate}`
      : 'cannot be renewed, because it has no --renewer';
    const validity = rfsLifetimeMs === undefined ? renewal : `is valid until ${facts.maxDate}`;
    const text = [
      `The token for ${facts.owner} ${validity}. To use it:`,
      '',
      `  export HADOOP_TOKEN_FILE_LOCATION=${quoteShellWord(file)}`,
    ];
    return [{ file, ...facts }, text];
  },
  async list(user, _options, admin) {
    const all = [];
    for (let startAfter: number | undefined = 0; startAfter !== undefined;) {
      const page: RfsListTokensResponseProto = await admin.namenodes.call('rfsListTokens', { user, startAfter });
      for (const { issueDateMs, expiryMs, maxDateMs, ...names } of page.tokens) {
        all.push({ ...names, issueDate: dateOf(issueDateMs), expiry: dateOf(expiryMs), maxDate: dateOf(maxDateMs) });
      }
      startAfter = page.nextAfter;
    }
    const rows = all.map(({ sequenceNumber, owner, issuers, renewer, issueDate, expiry }) =>
      [String(sequenceNumber), owner, issuers.join(), renewer, issueDate, expiry].map((cell) =>
        escapeLine(cell || '-'),
      ),
    );
    return [all, formatTableLines([['NUMBER', 'OWNER', 'ISSUED TO', 'RENEWER', 'ISSUED', 'EXPIRES'], ...rows])];
  },
  async show(file, { url }, _admin, context) {
    const token = tokenIn(file, context);
    if (url) return [{ url: tokenUrlString(token) }, tokenUrlString(token)];
    const facts = factsOf(token);
    const lines = Object.entries(facts).map(([name, value]) => `${name.padEnd(15)} ${value}`.trimEnd());
    return [facts, lines];
  },
  async renew(file, _options, admin, context) {
    const { newExpiryTime } = await admin.namenodes.call('renewDelegationToken', { token: tokenIn(file, context) });
    const expiry = dateOf(newExpiryTime);
    return [{ expiry }, `The token is valid until ${expiry}.`];
  },
  async cancel(file, _options, admin, context) {
    await admin.namenodes.call('cancelDelegationToken', { token: tokenIn(file, context) });
    return [{ cancelled: true }, 'The token is cancelled.'];
  },
  async revoke(user, _options, admin) {
    if (user === undefined) throw new UsageError('revoke needs the name of a user');
    await admin.namenodes.call('cancelDelegationToken', { token: NO_TOKEN, rfsOwner: user });
    return [
      { revoked: user },
      `All tokens and S3 keys of ${user} are cancelled, including those that ${user} obtained for others.`,
    ];
  },
};

/** `rfs token`: makes, lists, shows, renews and cancels delegation tokens. */
export const tokenCommand = createAdminCommand({
  name: 'rfs token',
  refusalPrefix: 'token',
  help: HELP,
  options: (parser) =>
    parser
      .option('out', { alias: 'o', type: 'string', describe: 'create: the file to write; by default USER.token' })
      .option('lifetime', {
        type: 'string',
        describe: `create: the token's lifetime, such as 12h or 90d (default with USER: ${LIFETIME})`,
      })
      .option('renewer', { type: 'string', default: '', describe: 'create: the user who can renew the token' })
      .option('url', { type: 'boolean', default: false, describe: 'show: print the secret token itself, for HTTP' }),
  parse([name = '', word, ...more], options) {
    const action = Object.hasOwn(ACTIONS, name) ? ACTIONS[name] : undefined;
    if (action === undefined || more.length > 0) return undefined;
    return (admin, context) => action(word, options, admin, context);
  },
});

function dateOf(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function lifetimeOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = /[a-z]$/.test(text) ? types.durationSetting('ms', 1).parse(text) : undefined;
  if (ms === undefined) throw new UsageError(`--lifetime ${text}: expected a number with s, m, h or d`);
  return Math.ceil(ms);
}

function tokenIn(file: string | undefined, { workingDirectory, environment }: CommandContext): TokenProto {
  const path = file ?? environment.HADOOP_TOKEN_FILE_LOCATION;
  if (path === undefined) throw new UsageError('specify a token file, or set HADOOP_TOKEN_FILE_LOCATION');
  const tokens = orThrow(readTokenFile(resolve(workingDirectory, path)));
  // A token that was fetched over WebHDFS differs only in its kind.
  const found =
    tokens.find(({ kind }) => kind === DELEGATION_TOKEN_KIND) ??
    tokens.find(({ kind }) => /^S?WEBHDFS delegation$/.test(kind));
  if (found === undefined) throw new UsageError(`${path} has no ${DELEGATION_TOKEN_KIND}`);
  return found;
}

function factsOf(token: TokenProto) {
  const {
    owner,
    renewer,
    realUser,
    groups = [],
    issueDateMs,
    maxDateMs,
    sequenceNumber,
  } = orThrow<DelegationTokenIdentifier>(decodeDelegationTokenIdentifier(token));
  return {
    owner,
    renewer,
    realUser,
    groups,
    issueDate: dateOf(issueDateMs),
    maxDate: dateOf(maxDateMs),
    sequenceNumber,
  };
}
