import { readdir, readFile } from 'node:fs/promises';
import { extname, join, relative, sep } from 'node:path';
import { crc32c } from '@rfs/base/checksum';

/** A file in the form for clients that accept this encoding. */
interface Variant {
  readonly bytes: Buffer;
  readonly encoding: string | undefined;
  readonly etag: string;
}

/** The response for a path. */
export interface StaticAsset extends Variant {
  readonly type: string;
  /** True when the file's name changes with its content, so that browsers can keep it. */
  readonly immutable: boolean;
}

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.webmanifest': 'application/manifest+json; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
  '.wasm': 'application/wasm',
};
/** The compressed versions that the build stores next to each file, the smallest first. */
const ENCODINGS = [
  ['br', '.br'],
  ['gzip', '.gz'],
] as const;
const ASSETS = '/assets/';
const START = '/index.html';

/** The files of the console, in memory. A running namenode keeps using the files that it started with. */
export class StaticAssets {
  private readonly files: ReadonlyMap<string, Buffer>;

  private constructor(files: ReadonlyMap<string, Buffer>) {
    this.files = files;
  }

  /**
   * Loads the files. Undefined when the directory does not contain a console. PERF: the files are read concurrently,
   * because each sequential read would wait for a time slice of the other startup work.
   */
  static async load(directory: string): Promise<StaticAssets | undefined> {
    const read = (await filesIn(directory)).map(async (entry): Promise<[string, Buffer]> => {
      const path = join(entry.parentPath, entry.name);
      return [`/${relative(directory, path).split(sep).join('/')}`, await readFile(path)];
    });
    const files = new Map(await Promise.all(read));
    return files.has(START) ? new StaticAssets(files) : undefined;
  }

  /** @param accepted the value of the header Accept-Encoding */
  find(path: string, accepted: string): StaticAsset | undefined {
    const known = path === '/' ? START : path;
    const type = TYPES[extname(known)];
    const variant = type === undefined ? undefined : this.variant(known, accepted);
    if (type === undefined || variant === undefined) return undefined;
    return { ...variant, type, immutable: known.startsWith(ASSETS) };
  }

  /** The start page, for a path that only the client-side router knows. */
  start(path: string, accepted: string): StaticAsset | undefined {
    return path.startsWith(ASSETS) ? undefined : this.find(START, accepted);
  }

  private variant(path: string, accepted: string): Variant | undefined {
    for (const [encoding, ending] of ENCODINGS) {
      const bytes = accepted.includes(encoding) ? this.files.get(`${path}${ending}`) : undefined;
      if (bytes !== undefined) return { bytes, encoding, etag: etagOf(bytes) };
    }
    const bytes = this.files.get(path);
    return bytes && { bytes, encoding: undefined, etag: etagOf(bytes) };
  }
}

function etagOf(bytes: Buffer): string {
  return `"${bytes.length.toString(36)}-${crc32c(bytes).toString(36)}"`;
}

async function filesIn(directory: string) {
  try {
    const entries = await readdir(directory, { recursive: true, withFileTypes: true });
    return entries.filter((entry) => entry.isFile());
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
