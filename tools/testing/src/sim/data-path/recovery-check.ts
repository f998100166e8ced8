import { findBadChunk } from '@rfs/datanode/store';
import { InvariantViolation } from '../world/invariant.js';
import type { SimNamenodeServices } from '../world/types.js';
import { type DiskReplica, META_HEADER_BYTES } from './ledger.js';

/** Checks that a block recovery keeps a torn replica only if its intact prefix lacks bytes that the namenode has recorded. */
export function checkRecoveriesOf(
  { services: { blockChanges } }: SimNamenodeServices,
  replicasOf: (id: number) => DiskReplica[],
  fail: (error: unknown) => void,
): void {
  const commit = blockChanges.commitBlockSynchronization.bind(blockChanges);
  blockChanges.commitBlockSynchronization = (request, sink) => {
    const { blockId, numBytes = 0 } = request.block;
    for (const replica of replicasOf(blockId)) {
      if (replica.stamp !== request.newGenStamp || !replica.isFinalized) continue;
      const damagedAt = firstDamagedOffset(replica);
      if (damagedAt >= Math.max(1, numBytes))
        fail(new InvariantViolation('recovery', `${replica.machine.host.name} keeps ${blockId}, torn at ${damagedAt}`));
    }
    commit(request, sink);
  };
}

/** The offset of the first chunk that does not match its checksum; negative if there is none. */
function firstDamagedOffset({ data, meta }: DiskReplica): number {
  const bytes = Buffer.from(meta.bytes);
  if (bytes.length < META_HEADER_BYTES || bytes.readUInt32BE(3) === 0) return 0;
  const format = { type: bytes[2] as never, bytesPerChecksum: bytes.readUInt32BE(3) };
  // Missing checksums are zeros.
  const sums = Buffer.alloc(bytes.length + data.bytes.length);
  sums.set(bytes.subarray(META_HEADER_BYTES));
  return findBadChunk(format, data.bytes, sums) * format.bytesPerChecksum;
}
