import { pushAll } from '@rfs/base/collections';
import { type Terminal, trustedLines } from '../../terminal/index.js';

/** The exit code of HDFS's command when it has found corrupt files. */
const EXIT_CORRUPT_FOUND = 255;

/**
 * Lists the blocks without a good replica, page by page (DFSck.listCorruptFileBlocks). `fetchPage` reads the page for a
 * cookie.
 */
export async function listCorruptBlocks(
  path: string,
  fetchPage: (cookie: string) => Promise<string>,
  terminal: Terminal,
  json: boolean,
): Promise<number> {
  const found: string[] = [];
  for (let cookie = '0'; ;) {
    const text = await fetchPage(cookie);
    const lines = text.split('\n').filter((line) => /^blk_-?\d+\t/.test(line));
    if (!json && found.length === 0 && lines.length > 0) {
      terminal.out(`The list of corrupt blocks under path '${path}' are:\n`);
    }
    pushAll(found, lines);
    if (!json) {
      for (const line of lines) terminal.out(`${line}\n`);
      await terminal.taken();
    }
    const next = /\nCookie:\t(\d+)/.exec(text)?.[1];
    if (next === undefined && !text.trimEnd().endsWith('does not exist')) {
      if (!json && text.includes('\nAccess denied for user'))
        terminal.out(`Failed to open path '${path}': Permission denied\n`);
      else terminal.err(trustedLines(text));
      return EXIT_CORRUPT_FOUND;
    }
    if (next === undefined || lines.length === 0) break;
    cookie = next;
  }
  if (json) terminal.out(`${JSON.stringify({ path, corrupt: found.map(parseCorruptBlockLine) })}\n`);
  else terminal.out(`The filesystem under path '${path}' has ${found.length} CORRUPT blocks\n`);
  return found.length === 0 ? 0 : EXIT_CORRUPT_FOUND;
}

function parseCorruptBlockLine(line: string): { readonly block: string; readonly path: string } {
  const [block = '', ...rest] = line.split('\t');
  return { block, path: rest.slice(1).join('\t') };
}
