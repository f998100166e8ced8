/** The shapes of /api/v1/federation. Rates are per second. */

export interface MountPointOwner {
  readonly nameservice: string;
  /** The nameservice's share of the directory's entries. */
  readonly percent: number;
}

export interface NameserviceMember {
  readonly name: string;
  readonly role: 'leader' | 'follower' | 'journal' | 'reader' | 'learner' | 'unknown';
  readonly url: string | null;
  readonly deadMs: number | null;
  /** From 0 to 1. */
  readonly cpu: number | null;
}

export interface NameserviceStatus {
  readonly name: string;
  readonly problem: string | null;
  readonly load: {
    readonly calls: number;
    readonly changes: number;
    readonly entries: number;
    readonly blocks: number;
    readonly missingBlocks: number;
    readonly safeMode: boolean;
  } | null;
  readonly members: readonly NameserviceMember[];
  /** The hottest first. */
  readonly subtrees: readonly { readonly path: string; readonly calls: number; readonly entries: number }[];
}

export interface SubtreeMove {
  readonly id: number;
  readonly kind: 'move' | 'merge' | 'spread';
  readonly path: string;
  readonly user: string;
  readonly targets: readonly string[];
  readonly state: 'waiting' | 'running' | 'done' | 'cancelled' | 'failed';
  readonly acceptedMs: number;
  readonly endedMs: number | null;
  readonly entries: number;
  readonly expectedEntries: number | null;
  readonly frozenMs: number;
  readonly problem: string | null;
}

export interface FederationAdvice {
  readonly id: string;
  readonly action: string;
  readonly reason: string;
  readonly canBeFollowed: boolean;
}

export interface FederationStatus {
  /** Why the root group does not respond. */
  readonly problem: string | null;
  /** False unless the reader is a superuser. */
  readonly hasPaths: boolean;
  /** The first is the root group. */
  readonly nameservices: readonly NameserviceStatus[];
  readonly mountPoints: readonly { readonly path: string; readonly owners: readonly MountPointOwner[] }[];
  readonly moves: readonly SubtreeMove[];
  readonly controller: {
    readonly acts: string;
    readonly maxCalls: number;
    readonly maxEntries: number;
    readonly spares: readonly string[];
    readonly advice: readonly FederationAdvice[];
  } | null;
}
