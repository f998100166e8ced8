import { readFileSync } from 'node:fs';
import type { Runtime } from 'node:inspector';
import { fileURLToPath } from 'node:url';

/** esbuild writes this comment before each module of a bundle. */
const MODULE_COMMENT = /^ *\/\/ ([\w@./-]+\.[cm]?js)$/;

/** Finds the source modules of the functions in a profile. The bundles must be the ones that were profiled. */
export class SourceModules {
  private readonly bundles = new Map<string, readonly string[]>();

  /** A path such as `namenode/store/lmdb.js`, or the frame's URL outside a bundle. It is empty for a native function. */
  moduleOf({ url, lineNumber }: Pick<Runtime.CallFrame, 'url' | 'lineNumber'>): string {
    if (!url.includes('/dist/bundle/')) return url.replace(/^.*\/node_modules\//, 'node_modules/');
    const modules = this.bundles.get(url) ?? readModulesByLine(url.startsWith('file:') ? fileURLToPath(url) : url);
    this.bundles.set(url, modules);
    return modules[lineNumber] ?? '';
  }
}

function readModulesByLine(path: string): string[] {
  let module = '';
  return readFileSync(path, 'latin1')
    .split('\n')
    .map((line) => {
      module = MODULE_COMMENT.exec(line)?.[1]?.replace('/dist/', '/') ?? module;
      return module;
    });
}
