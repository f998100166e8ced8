// Two mounts, two users, the TypeScript client and S3 work on the same three files, while faults come and go:
//
//   node main.js SEED STEPS WORK_DIRECTORY CLIENT_MODULE
//
// The steps of their operations are interleaved. After each step the files are read from the cluster and compared with a model.
// The seed fixes the choices, but not the timing. tools/testing/clients/mount/sharing.sh starts the cluster.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { pause } from '@rfs/base/env';
import { seededRandom, systemClock } from '@rfs/base/system';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { SafeModeActionProto } from '@rfs/protocol/messages';

import { RFS_PROGRAM_PATH, until } from '../cluster/index.js';
import { s3Operations, type TypeScriptClient, typeScriptClientOperations } from './client-operations.js';
import { FuseMountHost, LocalUserProcess } from './machine.js';
import {
  type FileOperationStep,
  generateUniqueLines,
  OperationFailedError,
  SHARED_FILES_DIRECTORY,
  SharedFileModel,
} from './model.js';
import { MOUNT_READ_OPERATIONS, MOUNT_WRITE_OPERATIONS, type MountOperation } from './mount-operations.js';

/** An operation that has begun. */
interface Running {
  readonly kind: string;
  /** The name of the mount or of the client. */
  readonly origin: string;
  readonly user: LocalUserProcess | undefined;
  readonly file: SharedFileModel;
  readonly steps: MountOperation;
}

const [seed = '', stepCount = '', work = '', clientModule = ''] = process.argv.slice(2);
const { AWS_ENDPOINT_URL = '', AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = process.env;
const random = seededRandom(seed);
const pick = <T>(all: readonly T[]): T => all[random.below(all.length)] as T;
const admin = openClient(findClientConfig({ environment: process.env }), { linearizableReads: true });
// The tests of the client use this package, so it cannot be imported by its name.
const fs: TypeScriptClient = await (await import(clientModule)).connect();
const clients = {
  client: typeScriptClientOperations(fs),
  S3: s3Operations(AWS_ENDPOINT_URL, `${AWS_ACCESS_KEY_ID}:${AWS_SECRET_ACCESS_KEY}`),
};
const machines = ['a', 'b'].map((name) => new FuseMountHost(name, work));
const users = ['daemon', 'bin'].map((name) => new LocalUserProcess(name));
const files = ['x', 'y', 'z'].map((name) => new SharedFileModel(name));
const running = new Set<Running>();
/** The kinds of operations that have succeeded, and the errors that programs have got. */
const seen = new Map<string, number>();
let fault: { readonly end: () => Promise<unknown> } | undefined;

async function dfsadmin(...words: string[]): Promise<void> {
  await promisify(execFile)(process.execPath, [RFS_PROGRAM_PATH, 'dfsadmin', ...words, SHARED_FILES_DIRECTORY]);
}

/** Each begins a fault, and returns the function that ends it. */
const FAULTS: Record<string, () => Promise<() => Promise<unknown>>> = {
  'safe mode': async () => {
    await admin.safeMode(SafeModeActionProto.SAFEMODE_ENTER);
    return () => admin.safeMode(SafeModeActionProto.SAFEMODE_LEAVE);
  },
  'full name quota': () => dfsadmin('-setQuota', `${files.length + 1}`).then(() => () => dfsadmin('-clrQuota')),
  'full space quota': () => dfsadmin('-setSpaceQuota', '1').then(() => () => dfsadmin('-clrSpaceQuota')),
  'full spools': async () => {
    for (const machine of machines) machine.fillSpool();
    return async () => {
      for (const machine of machines) machine.emptySpool();
    };
  },
};

function begin(): Running | undefined {
  const file = pick(files);
  if (random.below(4) === 0) {
    const [origin, operations] = pick(Object.entries(clients));
    const [kind, stepOf] = pick(Object.entries(operations));
    const steps = (async function* () {
      yield stepOf(file, random);
    })();
    return { kind, origin, user: undefined, file, steps };
  }
  const [machine, user] = [pick(machines), pick(users)];
  const [kind, operation] = pick(Object.entries({ ...MOUNT_WRITE_OPERATIONS, ...MOUNT_READ_OPERATIONS }));
  // The writes of one user on one mount would mix, as on a local disk.
  const isWriting = (other: Running) =>
    other.kind in MOUNT_WRITE_OPERATIONS && other.file === file && other.origin === machine.name && other.user === user;
  if (kind in MOUNT_WRITE_OPERATIONS && [...running].some(isWriting)) return undefined;
  return { kind, origin: machine.name, user, file, steps: operation({ machine, user, file, random }) };
}

/** The content in the cluster, once no aborted or killed writer has the file. */
async function stored({ path }: SharedFileModel): Promise<string> {
  await until(`${path} is closed`, async () => (await admin.isFileClosed(path)) || admin.recoverLease(path));
  const input = await admin.open(path);
  const bytes = Buffer.alloc(input.lengthBytes);
  await input.read(0, bytes);
  return bytes.toString('latin1');
}

/** An empty file would be streamed, so every file begins with two lines, and gets them back after a failed writeFile. */
async function fill(file: SharedFileModel): Promise<void> {
  await endFault();
  const content = generateUniqueLines(random);
  await fs.writeFile(file.path, content);
  file.history.push({ content, origin: 'client', isAppend: false });
}

async function endFault(): Promise<void> {
  if (fault !== undefined) console.log('the fault ends');
  await fault?.end();
  fault = undefined;
}

/**
 * Waits for a request that was sent before an abort or a kill. A read does not wait for a change that is being committed, but
 * a later change does, and the client's calls arrive in order. In safe mode that change is refused, like the request.
 */
async function settle(): Promise<void> {
  await pause(systemClock, 100);
  await fs.chmod(SHARED_FILES_DIRECTORY, 0o777).catch((error) => assert.equal(error.code, 'EROFS'));
}

/** Runs the next step of an operation, and checks the file. `victim` is killed during the step. */
async function advance(operation: Running, victim?: FuseMountHost): Promise<void> {
  const { kind, origin, user, file, steps } = operation;
  const { done, value } = await steps.next();
  const count = (what: string) => seen.set(what, (seen.get(what) ?? 0) + 1);
  if (done) return void (running.delete(operation) && count(kind));
  const step: FileOperationStep = value;
  console.log(
    `${origin} ${user?.name ?? ''} ${file.name} ${kind}: ${step.name}${victim ? `, kill -9 ${victim.name}` : ''}`,
  );
  const killing = victim && pause(systemClock, random.below(30)).then(() => victim.kill());
  const refusal = await step.run().then(
    () => undefined,
    (error) => (error instanceof OperationFailedError ? error : Promise.reject(error)),
  );
  await killing;
  if (refusal !== undefined) {
    console.log(`  ${refusal.message}`);
    count(refusal.message);
    assert.ok(victim !== undefined || !['cat', 'readFile', 'GetObject'].includes(kind), 'a whole read has failed');
    running.delete(operation);
    await assert.rejects(steps.throw(refusal), refusal);
  }
  if (refusal !== undefined && step.effect !== undefined) await settle();
  file.record(step, origin, refusal === undefined, await stored(file));
  if (file.content.length < 16 || file.content.length % 8 !== 0) await fill(file);
}

/** Kills the mount of an operation during its next step, and mounts again. */
async function crash(operation: Running, machine: FuseMountHost): Promise<void> {
  // The lease of a killed writer cannot be recovered in safe mode.
  await endFault();
  await advance(operation, machine);
  await machine.kill();
  for (const other of running) if (other.origin === machine.name) running.delete(other);
  for (const file of files) file.unpublished.delete(machine.name);
  machine.unmount();
  await machine.start();
  seen.set('kill -9', (seen.get('kill -9') ?? 0) + 1);
}

async function play(): Promise<void> {
  for (const file of files) await fill(file);
  for (const machine of machines) await machine.start();
  const faults = Object.entries(FAULTS);
  for (let step = 0; step < Number(stepCount); step++) {
    if (fault !== undefined && random.below(25) === 0) await endFault();
    else if (fault === undefined && random.below(50) === 0) {
      const [name, start] = faults.shift() as (typeof faults)[number];
      faults.push([name, start]);
      console.log(name);
      fault = { end: await start() };
    }
    const begun = running.size <= random.below(6) ? begin() : undefined;
    if (begun !== undefined) running.add(begun);
    if (running.size === 0) continue;
    const operation = begun ?? pick([...running]);
    const machine = machines.find(({ name }) => name === operation.origin);
    await (machine !== undefined && random.below(120) === 0 ? crash(operation, machine) : advance(operation));
  }
  await endFault();
  for (const file of files) assert.ok((await stored(file)) === file.content, `${file.name} has changed by itself`);
  const kinds = Object.keys({ ...MOUNT_WRITE_OPERATIONS, ...MOUNT_READ_OPERATIONS, ...clients.client, ...clients.S3 });
  const missing = [...kinds, 'ESTALE', 'EBUSY', 'EROFS', 'EDQUOT', 'ENOSPC', 'ABORT_ERR', 'kill -9'].filter(
    (each) => !seen.has(each),
  );
  console.log([...seen].map(([what, count]) => `${what} ${count}`).join(', '));
  assert.deepEqual(missing, [], 'these have never happened');
}

try {
  await play();
} finally {
  for (const user of users) user.stop();
  for (const machine of machines) await machine.kill();
  await fs.close();
  admin.close();
}
