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
    `The package lacks the prebuilt addons for Linux, so datanodes will be slower unless its installation finds a C compiler.\n${missing}\n`,
  );
  return undefined;
}
