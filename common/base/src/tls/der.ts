/** A value of DER. */
export interface Der {
  readonly tag: number;
  readonly bytes: Buffer;
}

/** The value that is reached by taking the member at each of the positions in turn. */
export function memberOf(value: Der | undefined, ...positions: readonly number[]): Der {
  const found = positions.reduce((outer, at) => outer && valuesOf(outer.bytes)[at], value);
  if (found === undefined) throw new Error('its structure is unknown');
  return found;
}

/** The values that follow each other in `bytes`. */
export function valuesOf(bytes: Buffer): Der[] {
  const values: Der[] = [];
  for (let at = 0; at < bytes.length; ) {
    const first = bytes.readUInt8(at + 1);
    const more = first < 0x80 ? 0 : first - 0x80;
    const start = at + 2 + more;
    const end = start + (more === 0 ? first : bytes.readUIntBE(at + 2, more));
    values.push({ tag: bytes.readUInt8(at), bytes: bytes.subarray(start, end) });
    at = end;
  }
  return values;
}
