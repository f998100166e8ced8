import assert from 'node:assert/strict';
import type * as promises from 'node:fs/promises';
import type { Random } from '@rfs/base/env';

import { curl, curlS3SigningArgs } from '../load/index.js';
import {
  type FileOperationStep,
  generateUniqueLines,
  OperationFailedError,
  type SharedFileModel,
  summarizeLineRuns,
} from './model.js';

/** The TypeScript client. */
export type TypeScriptClient = Pick<typeof promises, 'readFile' | 'writeFile' | 'appendFile' | 'chmod'> & {
  close(): Promise<void>;
};
type Operations = Record<string, (file: SharedFileModel, random: Random) => FileOperationStep>;

function refused(error: NodeJS.ErrnoException): never {
  throw new OperationFailedError(error.code ?? /<Code>(\w+)/.exec(error.message)?.[1] ?? 'a broken connection');
}

function reading(file: SharedFileModel, read: () => Promise<unknown>): FileOperationStep {
  const run = async (): Promise<void> => {
    const content = String(await read().catch(refused));
    assert.ok(
      content === file.content,
      `read ${summarizeLineRuns(content)} instead of ${summarizeLineRuns(file.content)}`,
    );
  };
  return { name: 'read', run };
}

/** The operations of the TypeScript client. A third of its writes get a signal that aborts them soon. */
export function typeScriptClientOperations(fs: TypeScriptClient): Operations {
  const options = (random: Random) => ({
    encoding: 'latin1' as const,
    signal: random.below(3) === 0 ? AbortSignal.timeout(random.below(30)) : undefined,
  });
  return {
    readFile: (file) => reading(file, () => fs.readFile(file.path)),
    writeFile(file, random) {
      const text = generateUniqueLines(random);
      return {
        name: 'write',
        effect: () => text,
        // As in Node.js, it is not atomic.
        mayLeave: (_, after) => text.startsWith(after),
        run: () => fs.writeFile(file.path, text, options(random)).catch(refused),
      };
    },
    appendFile(file, random) {
      const text = generateUniqueLines(random, 2000);
      return {
        name: 'append',
        isAppend: true,
        effect: (before) => before + text,
        mayLeave: (before, after) => after.startsWith(before) && (before + text).startsWith(after),
        run: () => fs.appendFile(file.path, text, options(random)).catch(refused),
      };
    },
  };
}

/** The operations of S3. A third of the Puts break off in the body. `key` is `ACCESS_KEY:SECRET_KEY`. */
export function s3Operations(endpoint: string, key: string): Operations {
  const signed = curlS3SigningArgs(key);
  return {
    GetObject: (file) => reading(file, () => curl([...signed, endpoint + file.path])),
    PutObject(file, random) {
      const text = generateUniqueLines(random);
      const aborts = random.below(3) === 0;
      const words = aborts ? ['--max-time', '0.1', '-H', `Content-Length: ${text.length + 1}`] : [];
      const run = () =>
        curl([...signed, ...words, '--request', 'PUT', endpoint + file.path], Buffer.from(text)).catch(refused);
      return aborts ? { name: 'aborted put', run } : { name: 'put', run, effect: () => text };
    },
  };
}
