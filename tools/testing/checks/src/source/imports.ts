import type { StrippedSource } from './strip.js';

/** One import, re-export, dynamic import or `new URL('x.js', import.meta.url)`. */
export interface ModuleImport {
  readonly specifier: string;
  /** Offset of the statement in the source. */
  readonly offset: number;
  /** Only a file name (`new URL`): of a worker, a program or a document. */
  readonly fileName: boolean;
  /** Erased by the compiler: there is no import at run time. */
  readonly typeOnly: boolean;
}

const STATEMENT =
  /\b(import|export)\s+(type\s+)?((?:[\w$]+\s*,\s*)?(?:\{[^}]*\}|\*(?:\s+as\s+[\w$]+)?|[\w$]+))\s*from\s*['"]([^'"]+)['"]/g;
const ONLY_TYPES = /^\{(?:\s*type\s[^,}]+,?)+\s*\}$/;
const BARE_IMPORT = /\bimport\s*['"]([^'"]+)['"]/g;
const DYNAMIC_IMPORT = /\bimport\(\s*['"]([^'"]+)['"]\s*\)/g;
const FILE_URL = /\bnew URL\(\s*['"](\.[^'"]+)['"]\s*,\s*import\.meta\.url/g;

/** All links from a source to other modules. */
export function findModuleImports({ withStrings, code }: StrippedSource): ModuleImport[] {
  const links: ModuleImport[] = [];
  const each = (pattern: RegExp, make: (match: RegExpExecArray) => ModuleImport): void => {
    for (const match of withStrings.matchAll(pattern)) {
      if (code[match.index] !== ' ') links.push(make(match as RegExpExecArray));
    }
  };
  each(STATEMENT, (match) => fromStatement(match));
  const all = (match: RegExpExecArray, fileName = false): ModuleImport => ({
    specifier: match[1] as string,
    offset: match.index,
    fileName,
    typeOnly: false,
  });
  each(BARE_IMPORT, (match) => all(match));
  each(DYNAMIC_IMPORT, (match) => all(match));
  each(FILE_URL, (match) => all(match, true));
  return links;
}

function fromStatement(match: RegExpExecArray): ModuleImport {
  const typeOnly = match[2] !== undefined || ONLY_TYPES.test(match[3] as string);
  return { specifier: match[4] as string, offset: match.index, fileName: false, typeOnly };
}
