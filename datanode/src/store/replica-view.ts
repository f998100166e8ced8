import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { ReplicaState } from './unfinalized-replica.js';
import type { Volume } from './volumes/volume.js';

/** A replica in any state, at the time of the request. */
export interface ReplicaView {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly state: ReplicaState;
  /** Bytes that were received, whether they are on disk or not. */
  readonly lengthBytes: number;
  readonly onDiskBytes: number;
  /** How many bytes readers may see; undefined when this is unknown. */
  readonly visibleBytes: number | undefined;
  readonly volume: Volume;
}
