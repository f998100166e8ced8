import { constants } from 'node:fs';
import { unrefClock } from '@rfs/base/system';
import { findClientConfig, openClient } from '@rfs/client/environment';
import type { ConnectOptions, FileSystem } from './api/index.js';
import {
  attributeCalls,
  blockCalls,
  directoryCalls,
  eventCalls,
  linkCalls,
  snapshotCalls,
  withCallbacks,
} from './calls/index.js';
import { createFileIoMethods } from './files/index.js';
import { checkOptionsStrictly, ErrnoRefusal, invalidArgument, Session, toUserError } from './session/index.js';

/**
 * Connects to Apache HDFS or rfs. `url` is `hdfs://host:port`, or `hdfs://nameservice` for a nameservice of the configuration;
 * by default it is `fs.defaultFS`, or else `hdfs://localhost:8020`. The login is the first that is there: the tokens in
 * `HADOOP_TOKEN_FILE_LOCATION`, the certificate in `RFS_TLS_DIRECTORY`, the tickets of `kinit`, or only a user name. Rejects with
 * `ECONNREFUSED` or `EHOSTUNREACH` when no namenode can be reached, `EACCES` when the login fails, and `EINVAL` for a wrong setting.
 */
export async function connect(url?: string | URL, options?: ConnectOptions): Promise<FileSystem> {
  if (typeof (url ?? '') !== 'string' && !(url instanceof URL)) throw invalidArgument('url', url, 'a string or a URL');
  const checked = checkOptionsStrictly(options, ['confDir', 'config', 'user', 'keytab', 'env']);
  const session = openSession(url?.toString(), checked);
  const client = session.clientFor(undefined);
  try {
    await session.run({ syscall: 'connect', path: session.url }, checked.signal, (calling) => calling.serverDefaults());
  } catch (error) {
    client.close();
    throw error;
  }
  const close = () => session.close();
  const promises = {
    constants,
    url: session.url,
    user: client.user,
    homedir: client.homeDirectory,
    ...createFileIoMethods(session),
    ...directoryCalls(session),
    ...attributeCalls(session),
    ...linkCalls(session),
    ...blockCalls(session),
    ...snapshotCalls(session),
    ...eventCalls(session),
    close,
    [Symbol.asyncDispose]: close,
  };
  return { ...withCallbacks(promises), promises };
}

function openSession(url: string | undefined, options: ConnectOptions): Session {
  const { confDir, config = {}, user, keytab, env = process.env } = options;
  try {
    const found = findClientConfig({
      environment: user === undefined ? env : { ...env, HADOOP_USER_NAME: user },
      confDirectory: confDir,
      properties: Object.fromEntries(Object.entries(config).map(([key, value]) => [key, String(value)])),
      fs: url,
      keytab,
    });
    const authority = /^hdfs:\/\/([^/@?#]+)\/?$/.exec(found.defaultFs)?.[1];
    if (authority === undefined) {
      throw new ErrnoRefusal('EINVAL', `${found.defaultFs} is not hdfs://host:port or hdfs://nameservice`);
    }
    if (user !== undefined && user !== found.user) {
      throw new ErrnoRefusal('EINVAL', `the option user is ${user}, but the token or ticket is that of ${found.user}`);
    }
    // As on a local disk, each call sees all changes that any client has completed before.
    const client = openClient(found, { authority, linearizableReads: true, clock: unrefClock, unref: true });
    return new Session(client, authority);
  } catch (error) {
    throw toUserError(error, { syscall: 'connect', path: url ?? 'fs.defaultFS' });
  }
}
