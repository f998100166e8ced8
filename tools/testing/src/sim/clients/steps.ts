import type { Random } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import type { ClientMethod } from '@rfs/protocol/service';
import type { SimWorld } from '../world/types.js';
import { toExtendedBlock } from './calls.js';

/** The next step of a client in a job that takes several steps. */
export type ClientJobStep =
  | { readonly type: 'ask'; readonly method: ClientMethod; readonly request: unknown }
  /** A read whose result is compared with what the log has for the path. */
  | { readonly type: 'status'; readonly path: string; readonly coordinated: boolean }
  /** Any namenode is asked to verify a delegation token. The result is undefined if it does not answer. */
  | { readonly type: 'login'; readonly identifier: Uint8Array }
  | { readonly type: 'pause'; readonly ms: number };
export type SimClientJob<T = void> = Generator<ClientJobStep, T, unknown>;

/** The client that writes or reads. */
export interface ClientJobContext {
  readonly world: SimWorld;
  readonly random: Random;
  readonly endpoint: number;
  /** The client name that holds the leases. */
  readonly holder: string;
  /** The client with this name never sends anything again. */
  die(): void;
}

export interface SimClientBlock {
  readonly id: number;
  readonly stamp: number;
  readonly length: number;
}

export function* callNamenode<T>(method: ClientMethod, request: unknown): SimClientJob<T | Failure> {
  return (yield { type: 'ask', method, request }) as T | Failure;
}

export function fromLocatedBlock({ b }: LocatedBlockProto): SimClientBlock {
  return { id: b.blockId, stamp: b.generationStamp, length: b.numBytes ?? 0 };
}

export function toBlockProto({ id, stamp, length }: SimClientBlock) {
  return toExtendedBlock(id, stamp, length);
}
