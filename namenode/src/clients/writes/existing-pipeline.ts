import { type DatanodeInfoProto, type LocatedBlockProto, StorageTypeProto } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import type { BlockManager, DatanodeStorageInfo } from '../../blocks/index.js';

/**
 * The pipeline to which a client wants to add a datanode. It may have members that this namenode does not know, because they
 * are dead for it or have not registered since its start.
 */
export class ExistingPipeline {
  /** The storages of the other members, in their order. */
  readonly known: DatanodeStorageInfo[] = [];
  private readonly unknown: { readonly at: number; readonly info: DatanodeInfoProto; readonly storageId: string }[] =
    [];

  constructor(blocks: BlockManager, { existings, existingStorageUuids }: RequestOf<'getAdditionalDatanode'>) {
    for (const [at, info] of existings.entries()) {
      const storageId = existingStorageUuids[at] ?? '';
      const storage = blocks.datanodes.storage(info.id.datanodeUuid, storageId);
      if (storage === undefined) this.unknown.push({ at, info, storageId });
      else this.known.push(storage);
    }
  }

  /** The unknown members. Placement must exclude them, because it cannot see that they are in the pipeline. */
  get unknownDatanodes(): DatanodeInfoProto[] {
    return this.unknown.map(({ info }) => info);
  }

  /**
   * Puts the unknown members back in their places, as the client has named them. A client accepts only a response with its
   * whole pipeline and the new datanode (DataStreamer.findNewDatanode).
   * @param located its locations begin with the known members
   */
  restoreIn(located: LocatedBlockProto): LocatedBlockProto {
    const { locs, isCached, storageTypes, storageIDs } = located;
    const restored = {
      locs: [...locs],
      isCached: [...isCached],
      storageTypes: [...storageTypes],
      storageIDs: [...storageIDs],
    };
    for (const { at, info, storageId } of this.unknown) {
      restored.locs.splice(at, 0, info);
      restored.isCached.splice(at, 0, false);
      restored.storageTypes.splice(at, 0, StorageTypeProto.DISK);
      restored.storageIDs.splice(at, 0, storageId);
    }
    return { ...located, ...restored };
  }
}
