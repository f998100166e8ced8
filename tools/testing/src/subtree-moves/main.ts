// Moves, spreads and merges random directories of a federation until it is killed: node main.js LOG PAUSE_MS
// It finds the cluster through HADOOP_CONF_DIR. LOG gets a line "STATE ENTRIES KIND PATH [REASON]" for each request.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { FailureError, isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { findClientConfig } from '@rfs/client/environment';
import { defaultFsAuthority, NamenodeGroup, namenodesOf } from '@rfs/client/namenodes';
import { clientSettings } from '@rfs/client/settings';
import {
  HdfsFileStatusProto_FileType as FileType,
  RfsMoveKindProto as Kind,
  type RfsMoveRequestProto,
  RfsMoveStateProto,
} from '@rfs/protocol/messages';

const POLL_MS = 10;

const [log = '', pauseMs] = process.argv.slice(2);
const random = systemRandom();
const { config, user, credentials } = findClientConfig({ environment: process.env });
const name = defaultFsAuthority(config);
const namenodes = new NamenodeGroup({
  name,
  addresses: namenodesOf(name, config),
  user,
  credentials,
  settings: clientSettings(config),
  clock: systemClock,
  random,
});

function pick<T>(among: readonly T[]): T {
  return among[random.below(among.length)] as T;
}

/** A directory on a random way down from the root. */
async function someDirectory(): Promise<string> {
  for (let path = ''; ;) {
    const listing = await namenodes.call('getListing', {
      src: path || '/',
      startAfter: new Uint8Array(),
      needLocation: false,
    });
    const children = listing.dirList?.partialListing.filter(({ fileType }) => fileType === FileType.IS_DIR) ?? [];
    if (children.length === 0 || (path !== '' && random.below(3) === 0)) return path || '/';
    path += `/${Buffer.from(pick(children).path)}`;
  }
}

/** Merges keep the mount table small, and undo what was spread. */
async function someRequest(): Promise<RfsMoveRequestProto> {
  const { nameservices, mountPoints } = await namenodes.call('rfsFederationStatus', {});
  if (random.below(12) < mountPoints.length - 1) return { kind: Kind.MERGE, path: pick(mountPoints).path };
  const path = await someDirectory();
  if (random.below(5) === 0) return { kind: Kind.SPREAD, path };
  const above = mountPoints.findLast((each) => each.path === '/' || `${path}/`.startsWith(`${each.path}/`));
  const owner = above?.owners[0]?.nameservice;
  return { kind: Kind.MOVE, path, nameservice: pick(nameservices.filter((each) => each.name !== owner)).name };
}

async function carryOut(request: RfsMoveRequestProto): Promise<string> {
  const what = `${wordFor(Kind, request.kind)} ${request.path}`;
  const accepted = await namenodes.attempt('rfsMove', request);
  if (isFailure(accepted)) return `REFUSED 0 ${what} ${accepted.message}`;
  for (;;) {
    await sleep(POLL_MS);
    const { moves } = await namenodes.call('rfsFederationStatus', {});
    const move = moves.find(({ id, endedMs }) => id === accepted.id && endedMs !== undefined);
    if (move) return `${wordFor(RfsMoveStateProto, move.state)} ${move.movedEntries} ${what} ${move.problem ?? ''}`;
  }
}

function wordFor(names: Readonly<Record<string, number>>, value: number): string | undefined {
  return Object.keys(names).find((word) => names[word] === value);
}

for (;;) {
  const beganMs = performance.now();
  try {
    appendFileSync(log, `${await carryOut(await someRequest())}\n`);
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    appendFileSync(log, `UNKNOWN 0 ${error.message}\n`);
  }
  // However slow the machine is, a directory is left alone for half of the time.
  await sleep(Number(pauseMs) + performance.now() - beganMs);
}
