import { useEffect, useState } from 'preact/hooks';
import type { FileStatus } from '../api/index.js';

export interface EntrySelection {
  readonly names: ReadonlySet<string>;
  /** The row that the keyboard acts on. */
  readonly active: number;
  /**
   * Selects only this row. `extend` selects the range from the last selected row, and `toggle` adds or removes the row.
   */
  choose(row: number, how?: 'alone' | 'extend' | 'toggle'): void;
  /** Moves the keyboard focus to a row without selecting it. */
  goTo(row: number): void;
  all(): void;
  clear(): void;
}

const NOBODY: ReadonlySet<string> = new Set();

/** The selection state of a directory listing. */
export function useSelection(path: string, rows: readonly FileStatus[]): EntrySelection {
  const [names, setNames] = useState(NOBODY);
  const [active, setActive] = useState(0);
  const [anchor, setAnchor] = useState(0);
  useEffect(() => {
    setNames(NOBODY);
    setActive(0);
    setAnchor(0);
  }, [path]);
  // Deselect entries that were removed or are hidden by the filter, so that no action affects an invisible entry.
  useEffect(() => {
    setNames((before) => {
      if (before.size === 0) return before;
      const left = new Set(rows.map((entry) => entry.pathSuffix).filter((name) => before.has(name)));
      return left.size < before.size ? left : before;
    });
  }, [rows]);
  const nameAt = (row: number) => rows[row]?.pathSuffix as string;
  return {
    names,
    active: Math.min(active, Math.max(0, rows.length - 1)),
    choose(row, how = 'alone') {
      if (rows[row] === undefined) return;
      setActive(row);
      if (how === 'extend') {
        const [from, to] = anchor < row ? [anchor, row] : [row, anchor];
        setNames(new Set(rows.slice(from, to + 1).map((entry) => entry.pathSuffix)));
        return;
      }
      setAnchor(row);
      if (how === 'alone') setNames(new Set([nameAt(row)]));
      else {
        const next = new Set(names);
        if (!next.delete(nameAt(row))) next.add(nameAt(row));
        setNames(next);
      }
    },
    goTo(row) {
      if (rows.length === 0) return;
      const within = Math.min(Math.max(0, row), rows.length - 1);
      setActive(within);
      setAnchor(within);
    },
    all: () => setNames(new Set(rows.map((entry) => entry.pathSuffix))),
    clear: () => setNames(NOBODY),
  };
}
