// npm run package [-- [--client] [DIRECTORY]]: packs the program or the client as it is in this clone, into dist or DIRECTORY,
// and prints the path of the tarball. `npm run release` makes the same tarballs, after more checks.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { OUTPUT_DIRECTORY, runMain } from '../project.js';
import { missingAddonTool, prebuildAddons } from './addons.js';
import { clientPackageContents } from './client.js';
import { packNpmTarball } from './pack.js';
import { programPackageContents } from './program.js';

await runMain(async () => {
  const { values, positionals } = parseArgs({ options: { client: { type: 'boolean' } }, allowPositionals: true });
  const contents = values.client ? clientPackageContents() : await programPackageContents(addonsIfPossible());
  process.stdout.write(`${packNpmTarball(contents, resolve(positionals[0] ?? OUTPUT_DIRECTORY))}\n`);
});

function addonsIfPossible(): Record<string, Uint8Array> | undefined {
  const missing = missingAddonTool();
  if (missing === undefined) return prebuildAddons();
  process.stderr.write(
    `The package lacks the prebuilt addons for Linux, so unless its installation finds a compiler, datanodes will be slower and namenodes will need glibc 2.34.\n${missing}\n`,
  );
  return undefined;
}
