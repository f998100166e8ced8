import type { FederationStatus } from '../api/index.js';

const COLORS = 6;

/** The class that gives a nameservice its colour on the whole page. */
export function nameserviceColorClass({ nameservices }: FederationStatus, name: string): string {
  return `color-${nameservices.findIndex((each) => each.name === name) % COLORS}`;
}
