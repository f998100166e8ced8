// npm run package [DIRECTORY]: packs the program as it is in this clone, into dist or DIRECTORY, and prints the path of the
// tarball. `npm run release` makes the same tarball, after more checks.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { OUTPUT, runProgram } from '../project.js';
import { pack } from './pack.js';
import { programContents } from './program.js';

runProgram(() => {
  const [directory = OUTPUT] = parseArgs({ allowPositionals: true }).positionals;
  process.stdout.write(`${pack(programContents(), resolve(directory))}\n`);
});
