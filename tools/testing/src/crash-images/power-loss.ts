import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom } from '@rfs/base/system';
import { checkCrashImage } from './check-image.js';
import { diffRecordedDirectory, writeAllRecordedFiles } from './image-directory.js';
import { NamenodeHostProcess } from './namenode-host.js';
import { RecordedDisk } from './recorded-disk.js';
import { type NamenodeDiskRecording, recordNamenodeDiskWrites } from './recording.js';
import { printCheckResult } from './report.js';

/** What to check. */
export interface PowerLossCheckOptions {
  readonly recorder: string;
  /** Directory for the records. */
  readonly work: string;
  /** Directory for the images. */
  readonly images: string;
  readonly count: number;
  readonly seed: string;
}

type Forgets = (path: string) => boolean;

/** The planted bugs: their names, and which syncs are left out. */
const PLANTED: readonly (readonly [string, Forgets])[] = [
  ['syncs of the journal do nothing', (path) => path.startsWith('name/journal/')],
  ['syncs of the store do nothing', (path) => path.startsWith('name/store/')],
  ['syncs of checkpoints do nothing', (path) => path.startsWith('name/checkpoint')],
  ['syncs of directories do nothing', (path) => /^(name(\/journal|\/store)?)?$/.test(path)],
];
/** A planted bug must be found within this many images. */
const PLANTED_IMAGES = 100;
/** After a rare record, this many records count as near it. Half of the images are taken near rare records. */
const NEAR = 6;

/**
 * Records the writes and syncs of a namenode under load. Then starts namenodes on what power loss at random points may
 * leave. Finally repeats this with planted bugs, which must be found.
 */
export async function checkPowerLoss(options: PowerLossCheckOptions): Promise<void> {
  const { recorder, work, count, seed } = options;
  const recording = await recordNamenodeDiskWrites(work, recorder);
  const record = readFileSync(recording.record);
  const whole = new RecordedDisk(record, recording.disk);
  whole.advance(record.length);
  printCheckResult(
    `the record is complete: ${recording.history.changes} acknowledged changes, ${record.length} bytes`,
    diffRecordedDirectory(recording.disk, whole.root),
  );
  const wholeJournal = join(work, 'whole-journal');
  writeAllRecordedFiles(wholeJournal, whole, (path) => path.includes('/journal/'));
  const checker = new ImageChecker(options, recording, record, new NamenodeHostProcess(wholeJournal));
  const { wrong } = await checker.check('image', count, () => false);
  printCheckResult(
    `${count} images of power loss, seed ${seed}: all that was acknowledged is there, all rows are right`,
    wrong,
  );
  for (const [name, forgets] of PLANTED) {
    const { checked, wrong } = await checker.check(name.replaceAll(' ', '-'), PLANTED_IMAGES, forgets);
    const found = wrong[1]?.split('\n')[0];
    printCheckResult(
      `planted: ${name}: found by image ${checked}: ${found}`,
      found === undefined ? ['it was not found'] : [],
    );
  }
  checker.host.kill();
}

class ImageChecker {
  readonly host: NamenodeHostProcess;
  private readonly options: PowerLossCheckOptions;
  private readonly recording: NamenodeDiskRecording;
  private readonly record: Buffer;

  constructor(
    options: PowerLossCheckOptions,
    recording: NamenodeDiskRecording,
    record: Buffer,
    host: NamenodeHostProcess,
  ) {
    this.options = options;
    this.recording = recording;
    this.record = record;
    this.host = host;
  }

  /** Checks images at random points, in the order of the record, until one is wrong. Returns what is wrong with it. */
  async check(name: string, most: number, forgets: Forgets): Promise<{ checked: number; wrong: string[] }> {
    const { host, options, record, recording } = this;
    const random = seededRandom(`${options.seed}/${name}`);
    const disk = new RecordedDisk(record, recording.disk, forgets);
    let checked = 0;
    for (const point of this.points(most)) {
      checked++;
      disk.advance(point);
      const path = join(options.images, `${name}-${checked}`);
      const { history } = recording;
      const wrong = await checkCrashImage(path, disk, random.fork(String(checked)), { history, host });
      if (wrong.length === 0) continue;
      return { checked, wrong: [`at byte ${disk.offset} of ${recording.record}: ${path}`, ...wrong] };
    }
    return { checked, wrong: [] };
  }

  /** The points at which the power fails, in order. Each is the end of a record; half of them are near rare records. */
  private points(count: number): number[] {
    const random = seededRandom(`${this.options.seed}/points`);
    const all: number[] = [];
    const near: number[] = [];
    let last = Number.NEGATIVE_INFINITY;
    for (const { end, rare } of RecordedDisk.boundaries(this.record)) {
      all.push(end);
      if (rare) last = all.length;
      if (all.length - last < NEAR) near.push(end);
    }
    const pick = (from: readonly number[]) => from[random.below(from.length)] as number;
    return Array.from({ length: count }, (_, i) => pick(i % 2 === 0 ? all : near)).sort((a, b) => a - b);
  }
}
