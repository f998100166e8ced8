import type { JmxObject } from './json.js';

/** The value of a number that is not known, as in Java's own beans. Unlike 0, it cannot be taken for a measurement. */
export const UNKNOWN_JMX_NUMBER = -1;

/**
 * Attributes of Apache's daemons that rfs does not measure. Several exporters crash if one is absent.
 * @param names separated by white space
 */
export function unknownJmxAttributes(names: string): JmxObject {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, UNKNOWN_JMX_NUMBER]));
}
