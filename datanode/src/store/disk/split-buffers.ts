/** Divides a list of pieces into its first `count` bytes and the rest. No data is copied. */
export function splitBuffers(pieces: readonly Uint8Array[], count: number): [Uint8Array[], Uint8Array[]] {
  const first: Uint8Array[] = [];
  const rest: Uint8Array[] = [];
  let missing = count;
  for (const piece of pieces) {
    if (missing <= 0) rest.push(piece);
    else if (piece.length <= missing) first.push(piece);
    else {
      first.push(piece.subarray(0, missing));
      rest.push(piece.subarray(missing));
    }
    missing -= piece.length;
  }
  return [first, rest];
}
