import type { DocumentKind, JsonObject } from '../policies/index.js';

export interface PolicySource {
  /** For messages. It has no password. */
  readonly name: string;
  /**
   * The present document of a kind. Returns `known` itself if that is still the present one. Throws PolicyError.
   * @param known an earlier result for this kind
   */
  read(kind: DocumentKind, known: JsonObject | undefined, signal: AbortSignal): Promise<JsonObject>;
}

/** A larger document is refused before it is parsed. */
export const MAX_DOCUMENT_BYTES = 128 << 20;
