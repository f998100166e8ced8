import { randomBytes } from 'node:crypto';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { S3Client, WebHdfsClient } from '../http/index.js';

const CONTENT = randomBytes(20_000);
const CONCURRENCY = 8;
/** The directory, and the bucket, in which the sessions work. */
export const ROOT = '/leaks';
/** An erasure-coded directory. */
export const STRIPED = `${ROOT}/striped`;

/** The addresses of a secure cluster, and the credentials of a user. */
export interface Cluster {
  readonly conf: string;
  readonly webhdfs: string;
  readonly ca: Buffer;
  /** The file with a delegation token, and the same token for HTTP. */
  readonly tokenFile: string;
  readonly token: string;
  readonly s3: ConstructorParameters<typeof S3Client>[0];
}

/** Runs `sessions` client sessions, which leave no file behind. No path, connection or client name is used twice. */
export async function runBatch(cluster: Cluster, batch: number, sessions: number): Promise<void> {
  let started = 0;
  const runSessions = async (): Promise<void> => {
    while (started < sessions) await runSession(cluster, `${batch}-${started++}`);
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, runSessions));
}

async function runSession({ conf, webhdfs, ca, tokenFile, token, s3: gateway }: Cluster, name: string): Promise<void> {
  const directory = `${ROOT}/${name}`;
  const client = openClient(
    findClientConfig({ environment: { HADOOP_TOKEN_FILE_LOCATION: tokenFile }, confDirectory: conf }),
  );
  for (const path of [`${directory}/rpc`, `${STRIPED}/${name}`]) {
    const output = await client.create(path);
    await output.write(CONTENT);
    await output.close();
    await (await client.open(path)).read(0, Buffer.alloc(CONTENT.length));
  }
  await client.rename(`${STRIPED}/${name}`, `${directory}/striped`);
  await client.snapshots.create(ROOT, name);
  const abandoned = await client.append(`${directory}/rpc`);
  await abandoned.write(CONTENT);
  await abandoned.hflush();
  abandoned.abort();

  const web = new WebHdfsClient(webhdfs, client.user, token);
  await web.create(`${directory}/web`, CONTENT, 1);
  await web.open(`${directory}/web`);
  await web.request('GET', directory, 'op=LISTSTATUS');
  await web.request('GET', `${directory}/missing`, 'op=GETFILESTATUS', 404);
  web.close();

  const s3 = new S3Client(gateway, ca);
  await s3.send('PUT', `${directory}/s3`, [CONTENT]);
  await s3.send('GET', `${directory}/s3`);
  s3.close();

  await client.delete(directory, true);
  await client.snapshots.remove(ROOT, name);
  client.close();
}
