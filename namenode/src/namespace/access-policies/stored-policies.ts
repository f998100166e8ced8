import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { type AccessPolicyVerdict, type AccessRequest, PolicyEngine } from '../../policy-engine/index.js';
import { RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import type { Authorizer } from '../tree/authorizer.js';
import type { InodeTree } from '../tree/tree.js';

/** The limit for the policies' text, which is one entry of the log. A simple policy takes about 400 bytes. */
export const MAX_RANGER_POLICIES_BYTES = 16 << 20;
/** The size of the chunks in which the text is stored, because remote stores handle large rows poorly. */
const PIECE_BYTES = 32 << 10;

/** The first row of the table. */
interface Header {
  readonly digest: string;
  readonly sinceIndex: number;
  /** The last time at which the source confirmed these policies: the leader's wall clock, in ms since the epoch. */
  readonly confirmedMs: number;
  readonly lengthBytes: number;
}

/** Ranger's policies, as the store has them. */
export class StoredRangerPolicies implements Authorizer {
  readonly header: Header;
  readonly engine: PolicyEngine;
  readonly sinceIndex: number;
  readonly digest: string;
  readonly fallsBack: boolean;

  constructor(header: Header, engine: PolicyEngine) {
    this.header = header;
    this.engine = engine;
    this.sinceIndex = header.sinceIndex;
    this.digest = header.digest;
    this.fallsBack = engine.set.fallsBack;
  }

  /**
   * Loads the policies; undefined if the store has none. The engine of `known` is reused if its policies are the same.
   */
  static load(store: StoreReader, known?: StoredRangerPolicies): StoredRangerPolicies | undefined {
    const keys = new RowKeyBuilder();
    const row = store.get(keys.small(TablePrefix.ACCESS_POLICIES, 0));
    if (row === undefined) return undefined;
    const reader = new ByteReader(row);
    const numbers = { sinceIndex: reader.int64(), confirmedMs: reader.int64(), lengthBytes: reader.uint32() };
    const header = { ...numbers, digest: reader.utf8(reader.remaining) };
    if (known?.header.digest === header.digest) return new StoredRangerPolicies(header, known.engine);
    const text = new Uint8Array(header.lengthBytes);
    for (let at = 0; at < text.length; at += PIECE_BYTES) text.set(store.get(pieceKey(keys, at)) as Uint8Array, at);
    return new StoredRangerPolicies(header, createPolicyEngine(text));
  }

  decide(request: AccessRequest): AccessPolicyVerdict | undefined {
    return this.engine.decide(request);
  }

  periodOf(timeMs: number): string {
    return this.engine.periodOf(timeMs);
  }

  /** Writes the header and, if it is given, the text. */
  save(writer: StoreWriter, text: Uint8Array = new Uint8Array(0)): void {
    const keys = new RowKeyBuilder();
    const { sinceIndex, confirmedMs, lengthBytes, digest } = this.header;
    const row = new ByteWriter(128);
    row.int64(sinceIndex);
    row.int64(confirmedMs);
    row.uint32(lengthBytes);
    row.utf8(digest);
    writer.put(keys.small(TablePrefix.ACCESS_POLICIES, 0), row.written());
    for (let at = 0; at < text.length; at += PIECE_BYTES) {
      writer.put(pieceKey(keys, at), text.subarray(at, at + PIECE_BYTES));
    }
  }

  /** Deletes all rows. */
  remove(writer: StoreWriter): void {
    const keys = new RowKeyBuilder();
    writer.delete(keys.small(TablePrefix.ACCESS_POLICIES, 0));
    for (let at = 0; at < this.header.lengthBytes; at += PIECE_BYTES) writer.delete(pieceKey(keys, at));
  }
}

/** The policies in effect in a tree; undefined if there are none. */
export function rangerPoliciesOf({ authorizer }: InodeTree): StoredRangerPolicies | undefined {
  return authorizer instanceof StoredRangerPolicies ? authorizer : undefined;
}

/** Throws a SyntaxError or a TypeError if the text is not a RangerPolicySet. */
export function createPolicyEngine(text: Uint8Array): PolicyEngine {
  return new PolicyEngine(JSON.parse(new ByteReader(text).utf8(text.length)));
}

function pieceKey(keys: RowKeyBuilder, offsetBytes: number): Uint8Array {
  return keys.small(TablePrefix.ACCESS_POLICIES, 1 + offsetBytes / PIECE_BYTES);
}
