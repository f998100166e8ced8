// oidc_provider.mjs PACKAGES PEM_FILE PORT NAMENODE_URL...: an OpenID provider whose own login pages accept any name.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';

const [packages, pemFile, port, ...namenodes] = process.argv.slice(2);
const { default: Provider } = await import(pathToFileURL(createRequire(`${packages}/`).resolve('oidc-provider')));
const provider = new Provider(`https://localhost:${port}`, {
  clients: [
    {
      client_id: 'console',
      client_secret: 'of-the-console',
      redirect_uris: namenodes.map((url) => `${url}/auth/oidc/callback`),
    },
    {
      client_id: 'cli',
      token_endpoint_auth_method: 'none',
      grant_types: ['urn:ietf:params:oauth:grant-type:device_code'],
      response_types: [],
      redirect_uris: [],
    },
  ],
  features: { deviceFlow: { enabled: true } },
  pkce: { required: () => true },
  claims: { openid: ['sub'], profile: ['preferred_username', 'groups'] },
  conformIdTokenClaims: false,
  findAccount: (_context, sub) => ({
    accountId: sub,
    claims: () => ({ sub, preferred_username: sub, groups: ['analysts', 'supergroup'] }),
  }),
});
const pem = readFileSync(pemFile);
createServer({ cert: pem, key: pem }, provider.callback()).listen(Number(port), '127.0.0.1');
