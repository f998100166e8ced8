// node history.mjs SEED HISTORY_FILE STOP_FILE NAMENODE_HOST...: History.java with the TypeScript client. In addition, one reader
// stays with each namenode, and two clients use each gateway in S3_GATEWAYS.
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { seededRandom } from '@rfs/base/system';
import { connect } from 'rfs-hdfs-client';

const [seed, historyFile, stopFile, ...namenodes] = process.argv.slice(2);
const RECORD_BYTES = 16384;
const STRIPED_RECORDS = 160;
const random = seededRandom(Number(seed));

const isRunning = () => !existsSync(stopFile);
const nowUs = () => process.hrtime.bigint() / 1000n;
const record = (file, index) => Buffer.alloc(RECORD_BYTES, `${`${file} ${index}`.padEnd(31)}\n`);
const anyRegister = () => ['a', 'b'][random.below(2)];

/** A handler for `catch` that turns one kind of error into a result. */
const answering = (code, result) => (error) => {
  if ((error.code ?? error.name) !== code) throw error;
  return result;
};

/** Records its requests. A subclass has `load(register)` and `store(register, old, value)`. */
class Client {
  constructor(name) {
    this.name = name;
  }

  /** Runs a request and records it. Returns undefined if it fails. */
  async request(kind, key, argument, call) {
    const startUs = nowUs();
    const note = (outcome) =>
      appendFileSync(historyFile, `${[startUs, nowUs(), this.name, kind, key, argument, outcome].join('\t')}\n`);
    try {
      const result = (await call()) ?? true;
      note(result);
      return result;
    } catch (error) {
      note(`error ${String(error).replace(/\s+/g, ' ')}`);
      return pause(300);
    }
  }

  get(register) {
    return this.request('get', register, '', () => this.load(register));
  }

  async swap(register, value) {
    const old = await this.get(register);
    if (old !== undefined)
      await this.request('swap', register, `${old}>${value}`, () => this.store(register, old, value));
    await pause(50);
  }

  async swapValues(chooseRegister) {
    for (let count = 0; isRunning(); count++) await this.swap(chooseRegister(), `${this.name}-${count}`);
  }
}

class HdfsClient extends Client {
  constructor(name, fs) {
    super(name);
    this.fs = fs;
  }

  async load(register) {
    return (await this.fs.readdir(`/history/registers/${register}`)).join();
  }

  store(register, old, value) {
    const directory = `/history/registers/${register}`;
    return this.fs.rename(`${directory}/${old}`, `${directory}/${value}`).catch(answering('ENOENT', false));
  }

  async watchValues() {
    while (isRunning()) await this.get(anyRegister()).then(() => pause(100));
  }

  async writeFiles() {
    const files = [];
    while (isRunning()) {
      files.push(`${this.name}-${files.length}`);
      await this.writeFile(files.at(-1));
      await pause(500);
    }
    for (const file of files) while ((await this.read(file)) === undefined) await pause(500);
  }

  async readFiles() {
    while (isRunning()) {
      const file = await this.get('newest');
      if (file !== undefined) await this.read(file);
      await pause(200);
    }
  }

  /** Makes a new file the newest one while it grows. Gives up at the first failure. */
  async writeFile(file) {
    let out;
    const open = (flags, count) =>
      this.request('write', file, count, async () => {
        out = await this.fs.open(`/history/files/${file}`, flags);
      });
    const write = (from, to, closes) =>
      this.request('write', file, to, async () => {
        for (let index = from; index < to; index++) await out.write(record(file, index));
        await (closes ? out.close() : out.hflush());
      });
    if (!(await open('wx', 0))) return;
    if (process.env.STRIPED) {
      if (await write(0, STRIPED_RECORDS, true)) await this.swap('newest', file);
      return;
    }
    if (!(await write(0, 1, false))) return;
    await this.swap('newest', file);
    for (let count = 2; count <= 5; count++) if (!(await write(count - 1, count, count === 5))) return;
    if (await open('a', 5)) await write(5, 6, true);
  }

  read(file) {
    const count = (bytes) => {
      for (let index = 0; ; index++) {
        const part = bytes.subarray(index * RECORD_BYTES, (index + 1) * RECORD_BYTES);
        if (!part.equals(record(file, index).subarray(0, part.length))) return 'corrupt';
        if (part.length < RECORD_BYTES) return index;
      }
    };
    const path = `/history/files/${file}`;
    return this.request('read', file, '', () => this.fs.readFile(path).then(count, answering('ENOENT', 'missing')));
  }
}

/** A register is an object, and a swap is a Put with If-Match. */
class S3Client extends Client {
  constructor(name, s3) {
    super(name);
    this.s3 = s3;
  }

  async load(register) {
    return (await this.s3.getObject({ Bucket: 'bucket', Key: register })).Body.transformToString();
  }

  store(register, old, value) {
    const IfMatch = `"${createHash('md5').update(old).digest('hex')}"`;
    const put = this.s3.putObject({ Bucket: 'bucket', Key: register, Body: value, IfMatch });
    return put.then(() => true, answering('PreconditionFailed', false));
  }
}

async function useNameservice(number) {
  const order = namenodes.map((_, at) => namenodes[(at + number) % namenodes.length].replace('node', 'nn'));
  const config = { 'dfs.ha.namenodes.cluster': order.join(), 'dfs.client.failover.random.order': false };
  const client = new HdfsClient(`typescript${number}`, await connect(undefined, { config }));
  await Promise.all([client.swapValues(anyRegister), client.writeFiles(), client.readFiles()]);
}

async function useNamenode(host) {
  await new HdfsClient(`at-${host}`, await connect(`hdfs://${host}:8020`)).watchValues();
}

async function useGateways(hosts) {
  const { S3 } = await import('@aws-sdk/client-s3');
  // The SDK's own retry of a conditional Put would hide that the first attempt may have succeeded.
  const options = { forcePathStyle: true, maxAttempts: 1 };
  const clients = [...hosts, ...hosts].map(
    (host, number) => new S3Client(`s3-${number}`, new S3({ endpoint: `http://${host}:9878`, ...options })),
  );
  await clients[0].s3.putObject({ Bucket: 'bucket', Key: 'object', Body: 'initial' });
  await Promise.all(clients.map((client) => client.swapValues(() => 'object')));
}

const gateways = process.env.S3_GATEWAYS?.split(',');
await Promise.all([...[0, 1, 2].map(useNameservice), ...namenodes.map(useNamenode), gateways && useGateways(gateways)]);
console.log('finished');
// An orderly exit would wait for the files whose writes have failed.
process.exit(0);
