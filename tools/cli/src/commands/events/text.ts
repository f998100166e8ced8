import { escapeControlChars, hasControlChars } from '@rfs/base/text';

/** The fields that every event has. The others depend on its type. */
interface Event {
  readonly index: number;
  readonly type: string;
  readonly path: string | null;
  readonly destination?: string;
  readonly time: number;
}

/** An event for people: index, local time, type, paths, and its other fields. */
export function formatNamespaceEventLine(json: string): string {
  const { index, type, path, destination, time, ...more } = JSON.parse(json) as Event & Record<string, unknown>;
  const at = new Date(time);
  const date = [at.getFullYear(), at.getMonth() + 1, at.getDate()].map(twoDigits).join('-');
  const clock = [at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(':');
  const fields = Object.entries(more).map(([name, value]) => {
    if (value === true) return name;
    return `${name}=${typeof value === 'string' ? oneLine(value) : escapeControlChars(JSON.stringify(value))}`;
  });
  const from = path === null ? '(hidden)' : oneLine(path);
  const paths = destination === undefined ? from : `${from} -> ${oneLine(destination)}`;
  return [String(index).padStart(8), `${date} ${clock}`, type.padEnd(10), paths, ...fields].join('  ');
}

/** Escapes line breaks and terminal control characters, which file names may contain. */
function oneLine(text: string): string {
  return hasControlChars(text) ? escapeControlChars(JSON.stringify(text)) : text;
}

function twoDigits(number: number): string {
  return String(number).padStart(2, '0');
}
