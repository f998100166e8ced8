import { resolve } from 'node:path';
import type { Address } from '@rfs/base/config';
import { FailureError, isFailure } from '@rfs/base/failure';
import { quoteShellWord } from '@rfs/base/text';
import { HttpConnections } from '@rfs/base/tls';
import {
  configuredHttpAddresses,
  describeFetchError,
  fetchErrorToRefusal,
  HttpClient,
  parseRemoteException,
} from '@rfs/client/http';
import { type LoginMethods, loginWithDeviceFlow } from '@rfs/protocol/http';
import { decodeDelegationTokenIdentifier, fitsJavaSaslResponse, tokenFromUrlString } from '@rfs/protocol/tokens';
import yargs from 'yargs';
import { clientConfig, resolveAuthorityAndPath, takeGenericOptions } from '../../hadoop/index.js';
import { createCommand, parseOptions, UsageError, unwrapParagraphs } from '../../options/index.js';
import { terminatedLines } from '../../terminal/index.js';
import { saveToken } from './save-token.js';

const HELP = `rfs login [--out FILE] [--renewer USER]

Logs in with the cluster's OIDC provider, and saves a delegation token. You confirm the login in a browser, which may be on
another machine. Hadoop's clients and rfs read the token from the file in HADOOP_TOKEN_FILE_LOCATION. Keep the
file as secret as a password.`;

const TOO_LARGE_FOR_JAVA =
  "You have too many groups for Hadoop's Java client to use this token with hdfs://. Use swebhdfs:// there, or have " +
  'the provider send only the groups of this application.';

const TIMEOUT_MS = 10_000;

/** `rfs login`: gets a delegation token by the device flow of OAuth (RFC 8628). */
export const loginCommand = createCommand('login', async (args, context) => {
  const { terminal, workingDirectory } = context;
  const generic = takeGenericOptions(args);
  const parser = yargs([])
    .usage(unwrapParagraphs(HELP))
    .strict()
    .option('out', { alias: 'o', type: 'string', describe: 'the file to write; by default USER.token' })
    .option('renewer', { type: 'string', describe: 'the user who can renew the token (default: you)' })
    .option('json', { type: 'boolean', default: generic.json, describe: 'print one line of JSON' });
  const parsed = await parseOptions('rfs login', parser, generic.rest, terminal);
  if (typeof parsed === 'number') return parsed;
  // HADOOP_TOKEN_FILE_LOCATION may already name the file that this command writes, which need not exist yet.
  const { HADOOP_TOKEN_FILE_LOCATION: named, ...environment } = context.environment;
  const { config, user, credentials, defaultFs } = clientConfig(generic, { environment, workingDirectory });
  const { authority } = resolveAuthorityAndPath('/', defaultFs, '/');
  const client = new HttpClient({ config, user, credentials });
  const { namenode, oidc } = await findProvider(client, configuredHttpAddresses(authority, config));
  const { bearer, headers } = await loginWithDeviceFlow(oidc, new HttpConnections(config), (address, code) =>
    terminal.err([`Open ${address}\n`, `and confirm the code ${code}\n`]),
  );
  const token = await fetchToken(client.as({ user, bearer }), namenode, headers, parsed.renewer);
  const facts = decodeDelegationTokenIdentifier(token);
  if (isFailure(facts)) throw new FailureError(facts);
  const file = resolve(
    workingDirectory,
    parsed.out ?? (named?.includes(',') ? undefined : named) ?? `${facts.owner}.token`,
  );
  await saveToken(file, token, authority, config).catch((error: Error) => {
    throw new UsageError(`the token cannot be saved: ${error.message}`);
  });
  if (!fitsJavaSaslResponse(token)) terminal.err(terminatedLines(TOO_LARGE_FOR_JAVA));
  const text = [
    `You are logged in as ${facts.owner}. To use the token:`,
    '',
    `  export HADOOP_TOKEN_FILE_LOCATION=${quoteShellWord(file)}`,
  ];
  terminal.out(terminatedLines(parsed.json ? JSON.stringify({ file, owner: facts.owner }) : text));
  return 0;
});

/** Queries the namenodes in turn for the login provider. */
async function findProvider(client: HttpClient, namenodes: readonly Address[]) {
  const reasons: string[] = [];
  for (const namenode of namenodes) {
    const url = client.urlOf(namenode, '/auth/methods');
    const response = await client
      .fetchWithoutLogin(url, { signal: AbortSignal.timeout(TIMEOUT_MS) })
      .catch(describeFetchError);
    if (typeof response === 'string') {
      reasons.push(`${url.origin}: ${response}`);
      continue;
    }
    const { oidc } = response.ok ? ((await response.json()) as LoginMethods) : { oidc: undefined };
    if (oidc !== undefined) return { namenode, oidc };
    throw new UsageError(`${url.origin} has no OIDC provider (rfs.oidc.issuer). Use kinit, or "rfs token create"`);
  }
  throw new UsageError(`no namenode responds: ${reasons.join('; ')}`);
}

async function fetchToken(client: HttpClient, namenode: Address, headers: Record<string, string>, renewer = '') {
  const url = client.urlOf(namenode, `/webhdfs/v1/?${new URLSearchParams({ op: 'GETDELEGATIONTOKEN', renewer })}`);
  const response = await client.fetch(url, { headers }).catch((error) => {
    throw new FailureError(fetchErrorToRefusal(error, url.host));
  });
  const text = await response.text();
  const token = response.ok
    ? tokenFromUrlString(JSON.parse(text).Token.urlString)
    : parseRemoteException(text, `${url.host} responded with status ${response.status}`);
  if (isFailure(token)) throw new FailureError(token);
  return token;
}
