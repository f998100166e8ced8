import { readFileSync } from 'node:fs';

/** The part of a `.cpuprofile` of V8 that is read here. */
interface Profile {
  readonly nodes: readonly { readonly id: number; readonly callFrame: { readonly functionName: string } }[];
  readonly samples: readonly number[];
}

/** The functions with the most self time, as rows of a name and its percentage of the samples that are not idle. */
export function hottestFunctions(path: string, count: number): string[][] {
  const { nodes, samples } = JSON.parse(readFileSync(path, 'utf8')) as Profile;
  const names = new Map(nodes.map(({ id, callFrame }) => [id, callFrame.functionName || '(anonymous)']));
  const busy = samples.map((id) => names.get(id)!).filter((name) => name !== '(idle)');
  const hits = new Map<string, number>();
  for (const name of busy) hits.set(name, (hits.get(name) ?? 0) + 1);
  return [...hits]
    .sort(([, a], [, b]) => b - a)
    .slice(0, count)
    .map(([name, own]) => [`\`${name}\``, ((100 * own) / busy.length).toFixed(1)]);
}
