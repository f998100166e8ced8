/**
 * A connection limit that owners share fairly. When it is exceeded, the owner with the most connections loses one. So
 * one owner may use all connections while there is no competition, but cannot lock another owner out.
 */
export class FairConnectionLimit {
  max: number;
  /** The number of connections that were closed because of the limit. */
  evicted = 0;
  private readonly victim: 'oldest' | 'newest';
  private readonly ownerOf = new Map<object, string>();
  /** What closes each connection of an owner, oldest first. */
  private readonly byOwner = new Map<string, Map<object, () => void>>();

  /** @param victim which connection of that owner is closed */
  constructor(max: number, victim: 'oldest' | 'newest') {
    this.max = max;
    this.victim = victim;
  }

  get size(): number {
    return this.ownerOf.size;
  }

  has(connection: object): boolean {
    return this.ownerOf.has(connection);
  }

  /** Counts a connection until `remove` is called with it. May close this one or another. */
  add(connection: object, owner: string, close: () => void): void {
    const own = this.byOwner.get(owner) ?? new Map();
    this.ownerOf.set(connection, owner);
    this.byOwner.set(owner, own.set(connection, close));
    while (this.size > this.max) this.evict(own);
  }

  /** Returns what closes the connection; undefined if it was not counted. */
  remove(connection: object): (() => void) | undefined {
    const owner = this.ownerOf.get(connection);
    if (owner === undefined) return undefined;
    this.ownerOf.delete(connection);
    const own = this.byOwner.get(owner);
    const close = own?.get(connection);
    own?.delete(connection);
    if (own?.size === 0) this.byOwner.delete(owner);
    return close;
  }

  /** On a tie between owners, a new connection evicts an existing one only if `victim` is `oldest`. */
  private evict(ofNew: Map<object, () => void>): void {
    let most = this.victim === 'newest' ? ofNew : new Map<object, () => void>();
    for (const own of this.byOwner.values()) if (own.size > most.size) most = own;
    const connection = this.victim === 'newest' ? [...most.keys()].at(-1) : most.keys().next().value;
    this.evicted++;
    this.remove(connection as object)?.();
  }
}
