import { CircleCheck, CircleX, RefreshCw, TriangleAlert } from 'lucide-preact';
import type { Level } from '../api/index.js';

const PICTURES = { ok: CircleCheck, healing: RefreshCw, warning: TriangleAlert, danger: CircleX } as const;

/** A picture of its own for each level: colour alone says nothing to many. */
export function LevelPicture({ level, size }: { readonly level: Level; readonly size: number }) {
  const Picture = PICTURES[level];
  return <Picture size={size} class={`level-${level}`} aria-hidden="true" />;
}
