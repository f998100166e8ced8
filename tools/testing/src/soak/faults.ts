import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Random } from '@rfs/base/env';
import {
  countOpenDescriptors,
  killHard,
  type ProcessCluster,
  resumeProcess,
  suspendProcess,
} from '../cluster/index.js';
import type { FaultyDatanode } from './faulty-datanode.js';

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Sets the limit of file descriptors for a running daemon: `most`, or as many as the system allows. */
function limitFiles(pid: number, most?: number): void {
  const hard = /Max open files\s+\d+\s+(\d+)/.exec(readFileSync(`/proc/${pid}/limits`, 'utf8'))?.[1];
  const { status, stderr } = spawnSync('prlimit', ['--pid', String(pid), `--nofile=${most ?? hard}:`]);
  if (status !== 0) throw new Error(`prlimit: ${stderr}`);
}

type Fault<T> = (victim: T, random: Random) => Promise<void>;

async function disk(datanode: FaultyDatanode, random: Random, state: 'hangs' | 'full', ms: number): Promise<void> {
  const number = random.below(2);
  datanode.setDisk(number, state);
  await pause(ms);
  datanode.setDisk(number, 'works');
}

/** Faults that a datanode must survive. */
const PROBLEM_KINDS: Readonly<Record<string, Fault<FaultyDatanode>>> = {
  'stands still': async (datanode, random) => {
    datanode.signal('SIGSTOP');
    await pause(random.below(12_000));
    datanode.signal('SIGCONT');
  },
  'has a disk that hangs': (datanode, random) => disk(datanode, random, 'hangs', random.below(8000)),
  'has a full disk': (datanode, random) => disk(datanode, random, 'full', random.below(8000)),
  'has no descriptors left': async (datanode, random) => {
    limitFiles(datanode.pid, Math.max(20, countOpenDescriptors(datanode.pid) - 5));
    await pause(random.below(6000));
    limitFiles(datanode.pid);
  },
};

/** Faults that end a datanode. It is started again. */
const DEATHS: Readonly<Record<string, Fault<FaultyDatanode>>> = {
  'is killed': async (datanode, random) => {
    await datanode.end('SIGKILL');
    await pause(random.below(8000));
    await datanode.start();
  },
  'is restarted': async (datanode) => {
    await datanode.end('SIGTERM');
    await datanode.start();
  },
  'has a disk that hangs until it is given up': async (datanode, random) => {
    await disk(datanode, random, 'hangs', 16_000);
    await datanode.end('SIGTERM');
    await datanode.start();
  },
  'is killed while a disk hangs': async (datanode, random) => {
    const hanging = disk(datanode, random, 'hangs', 3000);
    await pause(random.below(3000));
    await datanode.end('SIGKILL');
    await hanging;
    await datanode.start();
  },
};

/** Returns all of `items` in random order, again and again. */
function* rounds<T>(items: readonly T[], random: Random): Generator<T, never> {
  for (;;) {
    const left = [...items];
    while (left.length > 0) yield left.splice(random.below(left.length), 1)[0] as T;
  }
}

/** How long faults continue, and who is told about them. */
export interface SoakFaultOptions {
  readonly random: Random;
  readonly shouldContinue: () => boolean;
  readonly log: (text: string) => void;
}

/**
 * Causes one fault after another, each at one datanode, with a pause after each for recovery. The last datanode is
 * never killed or restarted, so that it shows leaks.
 */
export async function injectDatanodeFaults(
  datanodes: readonly FaultyDatanode[],
  options: SoakFaultOptions,
): Promise<void> {
  const { random, shouldContinue, log } = options;
  const faults = rounds([...Object.entries(PROBLEM_KINDS), ...Object.entries(DEATHS)], random);
  while (shouldContinue()) {
    const [name, happens] = faults.next().value;
    const datanode = datanodes[random.below(datanodes.length - (name in DEATHS ? 1 : 0))]!;
    log(`${datanode.name} ${name}`);
    await happens(datanode, random);
    await pause(1000 + random.below(4000));
  }
}

/**
 * Does the same with the namenodes. Waits until all of them serve, because without two of the three there would be no
 * leader.
 */
export async function injectNamenodeFaults(
  cluster: ProcessCluster,
  { random, shouldContinue, log }: SoakFaultOptions,
): Promise<void> {
  while (shouldContinue()) {
    await pause(2000 + random.below(5000));
    const { namenodes } = cluster.now();
    const serving = await Promise.all(namenodes.map(({ http }) => isHealthy(http)));
    // A namenode may have been started again since it was listed.
    if (
      serving.includes(false) ||
      cluster.now().namenodes.some(({ pid }, at) => pid !== namenodes[at]!.pid || pid === 0)
    )
      continue;
    const number = random.below(namenodes.length);
    const { id, pid } = namenodes[number]!;
    if (number < namenodes.length - 1 && random.below(3) > 0) {
      log(`${id} is killed`);
      killHard(pid);
    } else {
      log(`${id} stands still`);
      suspendProcess(pid);
      await pause(random.below(4000));
      resumeProcess(pid);
    }
  }
}

function isHealthy(http: string): Promise<boolean> {
  return fetch(`http://${http}/health`).then(
    (answer) => answer.ok,
    () => false,
  );
}
