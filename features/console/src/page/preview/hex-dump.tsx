import { readFileBytes } from '../api/index.js';
import { useRequest } from '../shared/index.js';
import type { PreviewProps } from './props.js';

const SHOWN_BYTES = 4096;
const LINE_BYTES = 16;

/** The first bytes of a file that is no text, as numbers and characters. */
export function HexDumpPreview({ path }: PreviewProps) {
  const found = useRequest(
    async () => dump(new Uint8Array(await (await readFileBytes(path, { length: SHOWN_BYTES })).arrayBuffer())),
    [path],
  );
  return (
    <>
      <p class="preview-note">This file is not text. These are its first bytes.</p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <pre class="text" tabIndex={0}>
        {found.failure ?? found.value}
      </pre>
    </>
  );
}

function dump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += LINE_BYTES) {
    const line = [...bytes.subarray(at, at + LINE_BYTES)];
    const numbers = line.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const characters = line.map((byte) => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${numbers.padEnd(LINE_BYTES * 3)} ${characters}`);
  }
  return lines.join('\n');
}
