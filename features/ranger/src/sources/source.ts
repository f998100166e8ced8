import type { DocumentKind, JsonObjectReader } from '../policies/index.js';

/** A document that is in effect. */
export interface ActiveDocument {
  readonly document: JsonObjectReader;
  /** When it took effect, in ms since the epoch. Ranger Admin updates its plugin status only if this time changes. */
  readonly activatedMs: number;
}

export interface PolicySource {
  /** For messages. It has no password. */
  readonly name: string;
  /**
   * The present document of a kind. Returns the `active` document itself if it has not changed. Throws RangerDocumentError.
   */
  read(kind: DocumentKind, active: ActiveDocument | undefined, signal: AbortSignal): Promise<JsonObjectReader>;
}

/** A larger document is refused before it is parsed. */
export const MAX_DOCUMENT_BYTES = 128 << 20;
