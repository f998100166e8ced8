import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { option, parseOptions } from '../options/index.js';
import { sleep } from '../peers/index.js';
import { ApacheScaleSteps } from './apache-steps.js';
import { describeResourceShortage } from './machine.js';
import { PhaseMeter } from './meter.js';
import type { ScaleBenchSteps } from './namenode.js';
import { formatResultTables, ScaleResultsFile } from './results.js';
import { RfsScaleSteps } from './rfs-steps.js';

/**
 * What does a large namespace cost? It is imported from an image. Each file has one block with three replicas, on 2,000 fake
 * datanodes in 50 racks. The steps are a restart, a new member, a failover, a backup, fsck, a planned restart and the loss of a rack,
 * while a client reads the status of random files and makes directories. Apache's namenode follows with a part of the files. All processes may use
 * both cores.
 *
 * The steps run in a detached process, whose id is in the file `pid` of `--dir`. Each result is kept there, and the next call goes on
 * with the steps that have none. When all have one, the large data is deleted, and a call only prints the tables.
 */
const options = parseOptions({
  files: option.number(100_000_000),
  /** With this default, Apache's heap has 5 GB. Each further million needs 0.4 GB. */
  'apache-files': option.number(10_000_000, 0),
  dir: option.optional(),
  /** Runs only these steps, separated by commas, also if they have a result. The large data is kept. */
  steps: option.optional(),
  /** The backup and fsck are broken off at this time, and their results say how far they have come. */
  until: option.optional(),
  /** Runs the steps in this process, and prints no tables. */
  attached: option.flag(),
});
if (options.dir === undefined) throw new Error('--dir must name the directory for the data and the results');
const directory = resolve(options.dir);
const data = join(directory, 'data');
const pidFile = join(directory, 'pid');
const rfsFiles = options.files;
const apacheFiles = Math.min(rfsFiles, options['apache-files']);
const endMs = options.until === undefined ? Number.POSITIVE_INFINITY : Date.parse(options.until);
if (Number.isNaN(endMs)) throw new Error('--until must be a time such as 2030-01-31T12:00Z');
const optionsOf = (name: string, files: number) => ({ directory: join(data, name), logs: directory, files, endMs });
const peers: readonly { name: string; files: number; peer: ScaleBenchSteps }[] = [
  { name: 'rfs', files: rfsFiles, peer: new RfsScaleSteps(optionsOf('rfs', rfsFiles)) },
  { name: 'Apache HDFS', files: apacheFiles, peer: new ApacheScaleSteps(optionsOf('apache', apacheFiles)) },
];
const allSteps = peers.flatMap(({ peer }) => Object.keys(peer.steps));
const chosen = options.steps?.split(',');
if (chosen?.some((step) => !allSteps.includes(step))) throw new Error(`--steps must be some of ${allSteps}`);
const POLL_MS = 500;

mkdirSync(directory, { recursive: true });
const imported = new ScaleResultsFile(directory).steps.import?.files ?? rfsFiles;
if (imported !== rfsFiles) throw new Error(`${directory} has a run with --files ${imported}. Use another directory`);
if (options.attached) await runSteps();
else {
  if (dueSteps().length > 0) await followRun();
  const { steps } = new ScaleResultsFile(directory);
  const resultsOf = (peer: ScaleBenchSteps) => Object.keys(peer.steps).flatMap((step) => steps[step] ?? []);
  const tables = peers.flatMap(({ name, peer }) => formatResultTables(name, resultsOf(peer)));
  process.stdout.write(tables.join(''));
}

function dueSteps(): string[] {
  const { steps } = new ScaleResultsFile(directory);
  return chosen ?? allSteps.filter((step) => steps[step] === undefined);
}

async function runSteps(): Promise<void> {
  if (runningPid() !== undefined) throw new Error(`process ${runningPid()} is running the steps in ${directory}`);
  writeFileSync(pidFile, String(process.pid));
  const results = new ScaleResultsFile(directory);
  const due = dueSteps();
  // Others may fill the disk during a step. The error ends this process, and so its children.
  setInterval(() => {
    const lack = describeResourceShortage(directory, {});
    if (lack !== undefined) throw new Error(lack);
  }, POLL_MS).unref();
  for (const { files, peer } of peers) {
    for (const [step, run] of Object.entries(peer.steps).filter(([step]) => due.includes(step))) {
      process.stderr.write(`${new Date().toISOString()} ${step}\n`);
      const meter = new PhaseMeter(files);
      await run(meter);
      await meter.close();
      results.save(step, { files, phases: meter.phases, facts: meter.facts });
    }
    await peer.stop();
  }
  if (chosen === undefined) rmSync(data, { recursive: true, force: true });
  rmSync(pidFile);
}

/** Starts the detached process unless it runs, and shows its progress until it ends. Throws if it has failed. */
async function followRun(): Promise<void> {
  const log = join(directory, 'progress.log');
  const output = openSync(log, 'a');
  let shown = readFileSync(log).length;
  const words = [...process.argv.slice(1), '--attached'];
  const pid = runningPid() ?? spawn(process.execPath, words, { detached: true, stdio: ['ignore', output, output] }).pid;
  for (let isOver = false; !isOver;) {
    await sleep(POLL_MS);
    isOver = !isThisProgram(pid);
    const text = readFileSync(log);
    process.stderr.write(text.subarray(shown));
    shown = text.length;
  }
  if (existsSync(pidFile)) throw new Error('a step has failed or was interrupted. The next call goes on with it');
}

function runningPid(): number | undefined {
  const pid = existsSync(pidFile) ? Number(readFileSync(pidFile, 'utf8')) : undefined;
  return isThisProgram(pid) ? pid : undefined;
}

/** Another program may have got the id of a run that was interrupted. */
function isThisProgram(pid: number | undefined): boolean {
  const path = `/proc/${pid}/cmdline`;
  return existsSync(path) && readFileSync(path, 'utf8').includes('--attached');
}
