import { checkPowerLossDuringJoin } from './member-joins.js';
import { checkPowerLoss } from './power-loss.js';
import { checkS3PutDurability } from './s3-puts.js';

/**
 * `main.js power-loss|puts RECORDER WORK IMAGES COUNT SEED` or `main.js joins RECORDER WORK ROUNDS SEED`: prints a line that
 * begins with ok for each successful check. The exit code is 1 when something is wrong. RECORDER is the library made
 * from `tools/testing/clients/disks/record_disk.c`. WORK is a directory for the records. IMAGES is a directory for COUNT
 * images; images that show an error are kept.
 */
const [what, recorder = '', work = '', ...rest] = process.argv.slice(2);
if (what === 'joins') {
  const [rounds, seed = ''] = rest;
  await checkPowerLossDuringJoin(recorder, work, Number(rounds), seed);
} else {
  const [images = '', count, seed = ''] = rest;
  await (what === 'puts' ? checkS3PutDurability : checkPowerLoss)({
    recorder,
    work,
    images,
    count: Number(count),
    seed,
  });
}
