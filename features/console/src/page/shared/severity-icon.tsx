import { CircleCheck, CircleX, RefreshCw, TriangleAlert } from 'lucide-preact';
import type { Severity } from '../api/index.js';

const PICTURES = { ok: CircleCheck, healing: RefreshCw, warning: TriangleAlert, danger: CircleX } as const;

/** A distinct icon for each severity level, because colour alone is not accessible. */
export function SeverityIcon({ level, size }: { readonly level: Severity; readonly size: number }) {
  const Picture = PICTURES[level];
  return <Picture size={size} class={`level-${level}`} aria-hidden="true" />;
}
