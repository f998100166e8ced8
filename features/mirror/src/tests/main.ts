// main.js SOURCE_AUTHORITY TARGET_AUTHORITY DIRECTORY SEED: the drill of the mirror between two running clusters.
import { killAtEveryStep, openClusterDirectory, runFailoverFailbackDrill } from './drill.js';

const [from, to, directory, seed] = process.argv.slice(2) as [string, string, string, string];
const [source, target] = [openClusterDirectory(from, directory), openClusterDirectory(to, `${directory}-copy`)];
try {
  const kills = await killAtEveryStep(source, target, Number(seed));
  process.stdout.write(
    `ok ${directory}: equal snapshots after kills at ${[...kills].map(([method, count]) => `${count} ${method}`).join(', ')}\n`,
  );
  await runFailoverFailbackDrill(source, target, Number(seed));
  process.stdout.write(`ok ${directory}: a promotion, new writes and the way back\n`);
} finally {
  source.client.close();
  target.client.close();
}
