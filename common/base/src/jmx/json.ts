import { JavaFormattedNumber } from '../java-text/index.js';

/** What an attribute may contain. A plain number stands for a Java integer. */
export type JmxValue = string | number | boolean | null | JavaFormattedNumber | readonly JmxValue[] | JmxObject;

export interface JmxObject {
  readonly [name: string]: JmxValue;
}

/**
 * Formats JSON like Apache's JMXJsonServlet: a space on both sides of each colon, one field on each line, and array
 * elements on one line. Monitoring scripts search this text line by line.
 */
export function formatJmxServletJson(value: JmxValue): string {
  return pretty(value, '\n');
}

/** JSON without any spaces, as the beans write tables into a string attribute. */
export function compactJson(value: JmxValue): string {
  const atom = atomText(value);
  if (atom !== undefined) return atom;
  if (Array.isArray(value)) return `[${value.map(compactJson).join(',')}]`;
  const fields = Object.entries(value as JmxObject);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${compactJson(field)}`).join(',')}}`;
}

/** @param lineEnd a line feed and the indentation of the object that contains `value` */
function pretty(value: JmxValue, lineEnd: string): string {
  const atom = atomText(value);
  if (atom !== undefined) return atom;
  if (Array.isArray(value)) {
    return value.length === 0 ? '[ ]' : `[ ${value.map((item) => pretty(item, lineEnd)).join(', ')} ]`;
  }
  const fields = Object.entries(value as JmxObject);
  if (fields.length === 0) return '{ }';
  const inner = `${lineEnd}  `;
  const lines = fields.map(([name, field]) => `${inner}${JSON.stringify(name)} : ${pretty(field, inner)}`);
  return `{${lines.join(',')}${lineEnd}}`;
}

function atomText(value: JmxValue): string | undefined {
  if (value instanceof JavaFormattedNumber) return value.text;
  return value === null || typeof value !== 'object' ? JSON.stringify(value) : undefined;
}
