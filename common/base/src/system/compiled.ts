import { createRequire } from 'node:module';

/** The relative path to the project's root directory. It is the same from the bundle of `rfs`. */
const PROJECT = '../../../../';

/**
 * The functions of a C file that `npm run compile` has compiled. Each may be missing: there may be no compiler, or the
 * processor cannot run it.
 * @param path the compiled file in the project's directory, such as common/base/native/descriptors.node
 */
export function compiledFunctions<T>(path: string): Partial<T> {
  try {
    return createRequire(import.meta.url)(PROJECT + path) as Partial<T>;
  } catch {
    return {};
  }
}
