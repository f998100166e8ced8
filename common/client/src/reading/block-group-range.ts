import type { StripeReader } from './stripe-reader.js';

/**
 * The bytes of a block group from `from` to `to`, in the order of the file. Throws TooFewInternalBlocksError.
 *
 * The whole cells of a stripe are read together, so that their datanodes work at the same time, and a missing one is
 * decoded from cells that are needed anyway. A reader whose `readAheadBytes` is less than a cell does not hold a whole
 * stripe, unless there is something to decode.
 */
export async function* readBlockGroupRange(
  reader: StripeReader,
  from: number,
  to: number,
  readAheadBytes: number,
): AsyncGenerator<Uint8Array, void> {
  const { dataUnits, cellSizeBytes } = reader.policy;
  const allData = Array.from({ length: dataUnits }, (_, index) => index);
  for (let at = from; at < to;) {
    const cell = Math.floor(at / cellSizeBytes);
    const first = cell % dataUnits;
    const inCell = at % cellSizeBytes;
    const readsOnDemand = readAheadBytes < cellSizeBytes && allData.every((index) => reader.isHealthy(index));
    const wholeCells = inCell > 0 || readsOnDemand ? 0 : Math.floor((to - at) / cellSizeBytes);
    const internalBlocks = allData.slice(first, first + Math.max(1, wholeCells));
    const bytes = Math.min(cellSizeBytes - inCell, to - at, readsOnDemand ? readAheadBytes : cellSizeBytes);
    const start = Math.floor(cell / dataUnits) * cellSizeBytes + inCell;
    const stripe = await reader.read(internalBlocks, start, start + bytes);
    for (const index of internalBlocks) yield* stripe.get(index)!;
    at += internalBlocks.length * bytes;
  }
}
