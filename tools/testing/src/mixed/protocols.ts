import { spawn } from 'node:child_process';
import { appendFile, type FileHandle, open, readFile, writeFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { curl, curlS3SigningArgs } from '../load/index.js';
import { WORKLOAD_ROOT } from './model.js';
import type { MixedWorkloadContext } from './run.js';

/** A way to the files other than the project's client. Each method throws when its call fails. */
export interface FileAccessAdapter {
  readonly name: string;
  read(path: string): Promise<Buffer>;
  /** Creates the file, or replaces it. */
  write(path: string, bytes: Buffer): Promise<unknown>;
  append?(path: string, bytes: Buffer): Promise<unknown>;
  /** Writes into an existing file, at an offset that is not behind its end. */
  patch?(path: string, offset: number, bytes: Buffer): Promise<unknown>;
  /** The length that the file's status has. */
  lengthOf?(path: string): Promise<number>;
}

/** Makes a call of Files.java, after those that were made before. Throws if it fails. */
export type HadoopClient = (verb: string, path: string, bytes?: Buffer) => Promise<Buffer>;

/** Starts Hadoop's client in one JVM, which ends with this process. `command` starts Files.java. */
export function startHadoopClient(command: readonly string[]): HadoopClient {
  const child = spawn(command[0] as string, command.slice(1), { stdio: ['pipe', 'pipe', 'inherit'] });
  process.once('exit', () => child.kill('SIGKILL'));
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return async (verb, path, bytes = Buffer.alloc(0)) => {
    child.stdin.write(`${verb} ${path} ${bytes.toString('base64')}\n`);
    const { value = '!The JVM has ended' } = await answers.next();
    if (!value.startsWith('=')) throw new Error(value.slice(1));
    return Buffer.from(value.slice(1), 'base64');
  };
}

export function hadoopClientAdapter(send: HadoopClient): FileAccessAdapter {
  return {
    name: 'Hadoop',
    read: (path) => send('read', path),
    write: (path, bytes) => send('write', path, bytes),
    append: (path, bytes) => send('append', path, bytes),
  };
}

/** WebHDFS at the leader of the root group. `login` is a query parameter: `user.name=…` or `delegation=…`. */
export function webHdfsAdapter(run: MixedWorkloadContext, login: string): FileAccessAdapter {
  const call = (method: string, path: string, query: string, bytes?: Buffer): Promise<Buffer> => {
    const { namenodes, tls } = run.daemons;
    const { http } = namenodes.find(({ state }) => state === 'active') ?? (namenodes[0] as { http: string });
    const url = `${tls ? 'https' : 'http'}://${http}/webhdfs/v1${path}?${query}&${login}`;
    return curl(['--location', '--request', method, url], bytes);
  };
  return {
    name: 'WebHDFS',
    read: (path) => call('GET', path, 'op=OPEN'),
    write: (path, bytes) => call('PUT', path, 'op=CREATE&overwrite=true', bytes),
    append: (path, bytes) => call('POST', path, 'op=APPEND', bytes),
    lengthOf: async (path) => JSON.parse(String(await call('GET', path, 'op=GETFILESTATUS'))).FileStatus.length,
  };
}

/** The S3 gateway. `key` is `ACCESS_KEY:SECRET_KEY`. */
export function s3Adapter(endpoint: string, key: string): FileAccessAdapter {
  const signed = curlS3SigningArgs(key);
  return {
    name: 'S3',
    read: (path) => curl([...signed, endpoint + path]),
    write: (path, bytes) => curl([...signed, '--request', 'PUT', endpoint + path], bytes),
    lengthOf: async (path) =>
      Number(/^content-length: (\d+)/im.exec(String(await curl([...signed, '--head', endpoint + path])))?.[1]),
  };
}

/** A mount of ROOT at a local directory. */
export function mountAdapter(directory: string): FileAccessAdapter {
  const local = (path: string): string => directory + path.slice(WORKLOAD_ROOT.length);
  const withFile = async <T>(path: string, flags: string, use: (file: FileHandle) => Promise<T>): Promise<T> => {
    const file = await open(local(path), flags);
    return use(file).finally(() => file.close());
  };
  return {
    name: 'the mount',
    read: (path) => readFile(local(path)),
    write: (path, bytes) => writeFile(local(path), bytes),
    append: (path, bytes) => appendFile(local(path), bytes),
    patch: (path, offset, bytes) => withFile(path, 'r+', (file) => file.write(bytes, 0, bytes.length, offset)),
    lengthOf: (path) => withFile(path, 'r', async (file) => (await file.stat()).size),
  };
}
