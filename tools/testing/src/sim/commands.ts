/** The command that runs one seed of the cluster simulation. Flags that are false or undefined are omitted. */
export function simCommandOf(
  seed: number,
  flags: Readonly<Record<string, string | number | boolean | undefined>>,
): string {
  const words = Object.entries(flags)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => (value === true ? `--${name}` : `--${name} ${value}`));
  return [`npm run sim -- --seed ${seed}`, ...words].join(' ');
}

/** The command that runs one seed of the data path, with its logs. */
export function dataPathCommandOf(seed: number): string {
  return `npm run sim:data -- --seed ${seed} --log`;
}
