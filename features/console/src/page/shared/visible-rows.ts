import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** Extra rows rendered above and below the viewport, so that fast scrolling shows no blank rows. */
const SPARE_ROWS = 10;

interface Window {
  readonly scroller: RefObject<HTMLDivElement | null>;
  /** The range of rows to render: `first` is inclusive, `end` exclusive. */
  readonly first: number;
  readonly end: number;
  /** Scrolls a row into sight when it is not. */
  show(row: number): void;
}

/**
 * Computes the visible rows of a virtualized list. All rows have the same height, so the cost is independent of their
 * number.
 * @param headPx the height of the fixed header
 */
export function useVisibleRows(count: number, rowPx: number, headPx: number): Window {
  const scroller = useRef<HTMLDivElement>(null);
  // Until the list has been measured, render only as many rows as fit the window.
  const [seen, setSeen] = useState({ first: 0, end: Math.ceil(innerHeight / rowPx) });
  useLayoutEffect(() => {
    const element = scroller.current;
    if (element === null) return undefined;
    const measure = () => {
      const first = Math.max(0, Math.floor(element.scrollTop / rowPx) - SPARE_ROWS);
      const end = Math.ceil((element.scrollTop + element.clientHeight) / rowPx) + SPARE_ROWS;
      setSeen((before) => (before.first === first && before.end === end ? before : { first, end }));
    };
    const sizes = new ResizeObserver(measure);
    sizes.observe(element);
    element.addEventListener('scroll', measure, { passive: true });
    measure();
    return () => {
      sizes.disconnect();
      element.removeEventListener('scroll', measure);
    };
  }, [rowPx]);
  const show = (row: number) => {
    const element = scroller.current;
    if (element === null) return;
    const top = row * rowPx;
    const room = element.clientHeight - headPx;
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top + rowPx > element.scrollTop + room) element.scrollTop = top + rowPx - room;
  };
  return { scroller, first: Math.min(seen.first, count), end: Math.min(seen.end, count), show };
}
