import { readFile, stat } from 'node:fs/promises';
import { type DocumentKind, JsonObject, PolicyError } from '../policies/index.js';
import { MAX_DOCUMENT_BYTES, type PolicySource } from './source.js';

/**
 * The file name suffixes of the other documents in the cache directory of Ranger's plugin, relative to the policy file.
 */
const SUFFIXES: Record<Exclude<DocumentKind, 'policies'>, string> = {
  roles: '_roles.json',
  tags: '_tag.json',
  users: '_userstore.json',
};

/** The policies in a file `NAME.json`. Roles, tags and users are in files beside it. */
export class FileSource implements PolicySource {
  readonly name: string;
  private readonly texts = new WeakMap<JsonObject, string>();

  constructor(path: string) {
    this.name = path;
  }

  async read(kind: DocumentKind, known: JsonObject | undefined, signal: AbortSignal): Promise<JsonObject> {
    const path = kind === 'policies' ? this.name : this.name.replace(/\.json$/, '') + SUFFIXES[kind];
    const text = await textOf(path, signal).catch(({ message }: Error) => {
      throw new PolicyError(`${path} cannot be read: ${message}`);
    });
    if (known !== undefined && this.texts.get(known) === text) return known;
    const document = JsonObject.parse(text, path);
    this.texts.set(document, text);
    return document;
  }
}

async function textOf(path: string, signal: AbortSignal): Promise<string> {
  if ((await stat(path)).size > MAX_DOCUMENT_BYTES) throw new Error(`it has more than ${MAX_DOCUMENT_BYTES} bytes`);
  return readFile(path, { encoding: 'utf8', signal });
}
