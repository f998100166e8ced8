import type { SortedMap } from '../sorted-map.js';

/** Returns false to end the visit. */
export type OverlayRowVisitor = (key: string, value: string) => boolean;

/** Rows that hide those with the same key in a layer below. A null value hides the row without replacing it. */
export type RowOverlay = SortedMap<{ readonly value: string | null }>;

/** From `from` (included) to `to` (excluded); with `reverse` from the last key down. */
export interface KeyRange {
  readonly from: string;
  readonly to: string;
  readonly reverse: boolean;
}

/** V8's memory overhead per row: two string headers and the references to the strings. */
const ROW_OVERHEAD_BYTES = 64;

/** An estimate of the memory of a row. */
export function estimateRowMemoryBytes(key: string, value: string | null): number {
  return ROW_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
}

/** Visits the rows of a range: those that `below` visits, with `overlay` applied on top. */
export function visitRowsWithOverlay(
  overlay: RowOverlay,
  range: KeyRange,
  below: (visit: OverlayRowVisitor) => void,
  visit: OverlayRowVisitor,
): void {
  const { from, to, reverse } = range;
  let next = reverse ? overlay.before(to, false) : overlay.after(from, true);
  let shouldContinue = true;
  /** Visits the rows of the overlay that come before `end`, and with `inclusive` also that one. */
  const visitUpTo = (end: string, inclusive: boolean): void => {
    while (shouldContinue && next !== undefined && (next === end ? inclusive : next < end !== reverse)) {
      const { value } = overlay.get(next) as { value: string | null };
      shouldContinue = value === null || visit(next, value);
      next = reverse ? overlay.before(next, false) : overlay.after(next, false);
    }
  };
  below((key, value) => {
    visitUpTo(key, false);
    if (next === key) visitUpTo(key, true);
    else shouldContinue &&= visit(key, value);
    return shouldContinue;
  });
  visitUpTo(reverse ? from : to, reverse);
}
