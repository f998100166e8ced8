import type { Federation } from '../api/index.js';

const COLORS = 6;

/** The class that gives a nameservice its colour on the whole page. */
export function colorOf({ nameservices }: Federation, name: string): string {
  return `color-${nameservices.findIndex((each) => each.name === name) % COLORS}`;
}
