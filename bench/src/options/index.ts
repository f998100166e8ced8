/**
 * The value of a numeric option among the `values` of `parseArgs`.
 * @throws Error if it is not a number, or is below `minimum`
 */
export function numberOption<Name extends string>(
  values: Readonly<Record<NoInfer<Name>, string>>,
  name: Name,
  minimum = 1,
): number {
  const value = Number(values[name]);
  if (values[name].trim() !== '' && Number.isFinite(value) && value >= minimum) return value;
  throw new Error(`--${name}: "${values[name]}" is not a number of at least ${minimum}`);
}

/**
 * `value`, which was given for an option that takes one of `names`.
 * @throws Error if it is another text
 */
export function oneOf<const Name extends string>(option: string, value: string, names: readonly Name[]): Name {
  if (names.includes(value as Name)) return value as Name;
  throw new Error(`--${option}: ${value} is not one of ${names.join(', ')}`);
}
