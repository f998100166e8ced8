import { resolveImport, type SourceFile } from '../source/index.js';
import { createFinding, type Finding, type Project } from './finding.js';

/**
 * Files that import each other in a cycle. Imports of types count too. There is one
 * finding per strongly connected group; it names a shortest cycle. Biome's noImportCycles would add about 25 s of CPU time to each run.
 */
export function findImportCycles({ files, packages }: Project): Finding[] {
  const byPath = new Map(files.map((file) => [file.path, file]));
  const next = new Map(
    files.map((file) => [
      file.path,
      file.links
        .filter((link) => !link.fileName)
        .map((link) => resolveImport(file, link.specifier, packages))
        .filter((path) => byPath.has(path)),
    ]),
  );
  removeAcyclicFiles(next);
  const seen = new Set<string>();
  const findings: Finding[] = [];
  for (const file of files) {
    if (seen.has(file.path)) continue;
    const way = wayBack(file.path, next);
    if (way === undefined) continue;
    for (const path of way) seen.add(path);
    const chain = [...way, file.path].join(' -> ');
    findings.push(
      createFinding(
        'import-cycles',
        byPath.get(file.path) as SourceFile,
        0,
        `imports itself by ${chain}`,
        'move what both need into a file of its own, or pass it in',
      ),
    );
  }
  return findings;
}

/** Removes the files from which no cycle can be reached, because a search from each file takes seconds. */
function removeAcyclicFiles(next: Map<string, string[]>): void {
  for (let before = Number.POSITIVE_INFINITY; next.size < before;) {
    before = next.size;
    for (const [path, imports] of next) if (!imports.some((each) => next.has(each))) next.delete(path);
  }
}

/** A shortest path from `start` back to itself, without the end. */
function wayBack(start: string, next: ReadonlyMap<string, readonly string[]>): string[] | undefined {
  const predecessors = new Map<string, string>();
  const queue = [start];
  for (let at = queue.shift(); at !== undefined; at = queue.shift()) {
    for (const to of next.get(at) ?? []) {
      if (to === start) return chain(at, start, predecessors);
      if (predecessors.has(to)) continue;
      predecessors.set(to, at);
      queue.push(to);
    }
  }
  return undefined;
}

function chain(last: string, start: string, predecessors: ReadonlyMap<string, string>): string[] {
  const way = [last];
  for (let at = last; at !== start;) {
    at = predecessors.get(at) as string;
    way.unshift(at);
  }
  return way;
}
