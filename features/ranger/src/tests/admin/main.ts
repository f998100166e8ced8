import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

// main.js DIRECTORY [PORT]: a stand-in for Ranger Admin, which can also send wrong responses. It prints its port. It
// serves the files policies.json, roles.json and tags.json as they are, whatever is in them. If there is a file
// `status`, that is the status of every response. If there is a file `login` with USER:PASSWORD, only the paths with
// `secure` work, and they ask for it.
const [directory = '', port = '0'] = process.argv.slice(2);
const DOWNLOAD = /^\/service\/(?:plugins|(roles|tags))\/(secure\/)?(?:policies\/)?download\/[^/]+$/;

function readIfExists(name: string): string | undefined {
  const path = join(directory, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://admin');
  const [found, kind = 'policies', secure] = DOWNLOAD.exec(pathname) ?? [];
  const [text, login, status] = [found && readIfExists(`${kind}.json`), readIfExists('login'), readIfExists('status')];
  const known = searchParams.get('lastKnownVersion') ?? searchParams.get('lastKnownRoleVersion');
  const isLoggedIn = login === undefined || (secure && request.headers.authorization === `Basic ${btoa(login)}`);
  if (!isLoggedIn) response.statusCode = 401;
  else if (status !== undefined || text === undefined) response.statusCode = Number(status ?? 404);
  else if (/"(?:policy|role|tag)Version": ?(\d+)/.exec(text)?.[1] === known) response.statusCode = 304;
  response.setHeader('content-type', 'application/json').end(response.statusCode === 304 ? undefined : text);
});
server.listen(Number(port), '127.0.0.1', () => process.stdout.write(`${(server.address() as AddressInfo).port}\n`));
