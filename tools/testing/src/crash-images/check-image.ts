import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { removeMatchingFiles } from '@rfs/base/disk';
import type { Random } from '@rfs/base/env';
import { until } from '../cluster/index.js';
import { CrashTolerantNamenodeClient } from '../load/index.js';
import { writeCrashImage } from './image-directory.js';
import type { LoadHistory } from './load-history.js';
import type { NamenodeHostProcess } from './namenode-host.js';
import { randomPowerLossModel } from './power-loss-model.js';
import type { RecordedDisk } from './recorded-disk.js';
import { CRASH_WORKLOAD_DIRECTORY } from './recording.js';

/** Changes that each start of a namenode must accept. */
const AFTER = 5;
/** The store and the checkpoint must each suffice, so most images also lose one of them. */
const LOSSES = [undefined, /^store$/, /^checkpoint-/];

/** What is checked in the images. */
export interface CrashImageCheckContext {
  readonly history: LoadHistory;
  readonly host: NamenodeHostProcess;
}

/**
 * Writes what power loss may leave of `disk` in its current state to the new directory `path`, and starts a namenode on it
 * twice. Checks each time that all acknowledged changes are there, that there is nothing that was never requested, that
 * every row of the store is correct, and that new changes work. Returns what is wrong. The directory is deleted when
 * nothing is wrong.
 */
export async function checkCrashImage(
  path: string,
  disk: RecordedDisk,
  random: Random,
  subject: CrashImageCheckContext,
): Promise<string[]> {
  writeCrashImage(path, disk.root, random, randomPowerLossModel(random));
  const lost = LOSSES[random.below(LOSSES.length)];
  if (lost !== undefined && existsSync(join(path, 'name'))) await removeMatchingFiles(join(path, 'name'), lost);
  const wrong = await checkLife(join(path, 'name'), disk.offset, subject, 'first');
  if (wrong.length === 0) wrong.push(...(await checkLife(join(path, 'name'), disk.offset, subject, 'second')));
  if (wrong.length === 0) rmSync(path, { recursive: true });
  return wrong;
}

async function checkLife(
  directory: string,
  offset: number,
  { history, host }: CrashImageCheckContext,
  life: string,
): Promise<string[]> {
  const started = await host.start(directory);
  if (started.rpc === undefined) return [`${life} start: ${started.failure}`];
  const caller = new CrashTolerantNamenodeClient(started.rpc);
  try {
    const found = await pathsBelow(caller, CRASH_WORKLOAD_DIRECTORY);
    if (found === undefined) return [`${life} start: it cannot be asked`];
    const wrong = history.wrongIn(found, offset);
    if (life === 'second' && (await caller.names('/after'))?.length !== AFTER) wrong.push('what came after is lost');
    await until('it takes changes', () => caller.takesChanges());
    for (let i = 0; i < AFTER; i++) await caller.mkdirs(`/after/${i}`);
    const { failure } = await host.stop();
    return failure === undefined ? wrong : [...wrong, `${life} end: ${failure}`];
  } catch (error) {
    host.kill();
    return [`${life} start: ${error}`];
  } finally {
    caller.close();
  }
}

/** All paths of the load from the third level down; undefined when the namenode does not answer. */
async function pathsBelow(caller: CrashTolerantNamenodeClient, root: string): Promise<Set<string> | undefined> {
  const paths = new Set<string>();
  for (const run of (await caller.names(root)) ?? []) {
    for (const group of (await caller.names(`${root}/${run}`)) ?? []) {
      const directory = `${root}/${run}/${group}`;
      const names = await caller.names(directory);
      if (names === undefined) return undefined;
      for (const name of names) paths.add(`${directory}/${name}`);
    }
  }
  return paths;
}
