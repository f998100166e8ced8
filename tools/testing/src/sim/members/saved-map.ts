import { ByteWriter } from '@rfs/base/bytes';
import { SimulatedDisk } from '@rfs/base/disk';
import type { Random } from '@rfs/base/env';
import type { BlockManager } from '@rfs/namenode/blocks';
import { RaftGroupView } from '@rfs/namenode/consensus/replicator';
import { BLOCK_MAP_FILE, encodeBlockMap, loadBlockMap, namespaceStateIdentity } from '@rfs/namenode/datanodes';
import { assertInvariant } from '../world/invariant.js';
import type { SimWorld, VolatileMemberState } from '../world/types.js';

const PATH = `/${BLOCK_MAP_FILE}`;
const HARMED_ONE_IN = 8;

/**
 * The block map that a member has saved at its last clean stop. The file is sometimes damaged. It is never removed, so
 * every later start meets an outdated one.
 */
export class SimSavedBlockMap {
  private readonly world: SimWorld;
  private readonly random: Random;
  private file: { readonly bytes: Buffer; readonly binding: string } | undefined;

  constructor(world: SimWorld, random: Random) {
    this.world = world;
    this.random = random;
  }

  save(running: VolatileMemberState): void {
    const { server } = running;
    const binding = server?.services.canSaveBlockMap ? this.bindingOf(running) : undefined;
    if (server === undefined || binding === undefined) return;
    const writer = new ByteWriter();
    for (const pieces of encodeBlockMap(server.blocks, binding)) for (const piece of pieces) writer.bytes(piece);
    this.file = { bytes: writer.copy(), binding };
  }

  load(running: VolatileMemberState, blocks: BlockManager): void {
    const { file, random } = this;
    if (file === undefined) return;
    let bytes = Buffer.from(file.bytes);
    if (random.below(HARMED_ONE_IN) === 0) bytes[random.below(bytes.length)]! ^= 1 << random.below(8);
    if (random.below(HARMED_ONE_IN) === 0) bytes = bytes.subarray(0, random.below(bytes.length));
    const disk = new SimulatedDisk({ schedule: (complete) => complete() });
    disk.open(PATH).write([bytes], 0, () => {});
    const binding = this.world.bugHooks.ignoresMapBinding ? file.binding : this.bindingOf(running);
    const refusal = loadBlockMap(disk, PATH, blocks, binding);
    const isValid = binding === file.binding && bytes.equals(file.bytes);
    assertInvariant(
      isValid === (refusal === undefined),
      'saved block map',
      () => refusal ?? 'an invalid file was loaded',
    );
  }

  private bindingOf({ machine, verified, replicator }: VolatileMemberState): string | undefined {
    if (verified === undefined || this.world.remote !== undefined) return undefined;
    return namespaceStateIdentity(machine, verified, new RaftGroupView(replicator).incarnation?.id);
  }
}
