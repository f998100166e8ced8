import type { SourceFile } from '../source/index.js';
import {
  ASYNC_BAN_IN_PURE_CODE,
  ASYNC_BAN_IN_SIMULATED_CODE,
  BANNED_CALL_EXEMPTIONS,
  BANNED_CALLS,
  BANNED_IN_TESTS,
  BANNED_MODULES,
  type BannedCallKind,
  NETWORK_CONNECT_FUNCTIONS,
  SIMULATED_LAYERS,
  SLEEP_IN_TEST,
} from './banned-table.js';
import { createFinding, type Finding, type Project } from './finding.js';
import { PURE_DIRECTORIES } from './layers-table.js';

/** Banned calls outside the seams that the table lists. */
export function findBannedCalls({ files }: Project): Finding[] {
  return files
    .filter((file) => !file.generated)
    .flatMap((file) => [...calls(file), ...modules(file), ...connectingImports(file), ...sleeps(file)]);
}

/** Seams in the table that no file uses any more. */
export function findStaleExemptions({ files }: Project): Finding[] {
  return BANNED_CALL_EXEMPTIONS.filter(({ path }) => !files.some((file) => isUnder(file, path))).map(({ path }) => ({
    rule: 'stale-seams',
    where: 'tools/testing/checks/src/rules/banned-table.ts:1',
    what: `lists the seam ${path}, which is not there`,
    instead: 'take it out of the table',
  }));
}

function calls(file: SourceFile): Finding[] {
  const pure = !file.test && PURE_DIRECTORIES.some((directory) => file.path.startsWith(`${directory}/`));
  const simulated = !file.test && SIMULATED_LAYERS.some((layer) => isUnder(file, layer));
  return [
    ...BANNED_CALLS,
    ...(pure ? [ASYNC_BAN_IN_PURE_CODE] : []),
    ...(simulated ? [ASYNC_BAN_IN_SIMULATED_CODE] : []),
  ]
    .filter(({ kind }) => !allowed(file, kind))
    .flatMap(({ kind, pattern, instead }) =>
      [...file.code.matchAll(pattern)].map((match) =>
        createFinding('banned-calls', file, match.index, `calls ${match[0].replace(/\s*\($/, '')} (${kind})`, instead),
      ),
    );
}

function modules(file: SourceFile): Finding[] {
  return file.links.flatMap((link) => {
    const banned = BANNED_MODULES[link.specifier];
    if (banned === undefined || link.typeOnly || allowed(file, banned.kind)) return [];
    return [
      createFinding('banned-calls', file, link.offset, `imports ${link.specifier} (${banned.kind})`, banned.instead),
    ];
  });
}

function connectingImports(file: SourceFile): Finding[] {
  const { kind, pattern, instead } = NETWORK_CONNECT_FUNCTIONS;
  // Without a seam, the whole module is refused.
  if (allowed(file, kind) || !allowed(file, 'net')) return [];
  return [...file.text.matchAll(pattern)].map(({ index }) =>
    createFinding('banned-calls', file, index, `imports a function that opens connections (${kind})`, instead),
  );
}

function sleeps(file: SourceFile): Finding[] {
  if (!file.test) return [];
  return [...file.code.matchAll(SLEEP_IN_TEST)].map((match) =>
    createFinding('banned-calls', file, match.index, 'waits for a time', 'wait for the event, or move a virtual clock'),
  );
}

function allowed(file: SourceFile, kind: BannedCallKind): boolean {
  if (file.test && !BANNED_IN_TESTS.includes(kind)) return true;
  return BANNED_CALL_EXEMPTIONS.some(({ path, kinds }) => kinds.includes(kind) && isUnder(file, path));
}

function isUnder(file: SourceFile, path: string): boolean {
  return path.endsWith('/') ? file.path.startsWith(path) : file.path === path;
}
