import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { emitFile } from './emit.js';
import { loadModel } from './model.js';

/**
 * Writes `src/generated/NAME.ts` for each `proto/NAME.proto`. A file that is up to date is not touched.
 * @param directories the absolute directories of packages
 */
export function generateCodecs(directories: readonly string[]): void {
  const model = loadModel(
    directories
      .map((directory) => ({
        protoDirectory: join(directory, 'proto'),
        outDirectory: join(directory, 'src/generated'),
        importName: `${JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')).name}/messages`,
      }))
      .filter(({ protoDirectory }) => existsSync(protoDirectory)),
  );
  for (const file of model.files) {
    if (file.types.length + file.enums.length + file.services.length === 0) continue;
    const path = join(file.home.outDirectory, `${file.name}.ts`);
    const text = emitFile(model, file);
    if (existsSync(path) && readFileSync(path, 'utf8') === text) continue;
    mkdirSync(file.home.outDirectory, { recursive: true });
    writeFileSync(path, text);
  }
}
