import { callWebHdfs, type FileStatus, liveOverview } from '../api/index.js';
import { formatBytes, formatCountWithNoun, useRequest } from '../shared/index.js';

interface Location {
  readonly name: string;
  readonly hostName: string;
  readonly networkLocation: string;
  readonly adminState: string;
}

interface LocatedBlock {
  readonly block: { readonly blockId: number; readonly numBytes: number };
  readonly startOffset: number;
  readonly isCorrupt: boolean;
  readonly locations: readonly Location[];
}

/** The maximum number of blocks drawn for a file. */
const SHOWN_BLOCKS = 300;

/** Which datanodes have which block of a file, by rack. */
export function BlockLocationsView({ path, status }: { readonly path: string; readonly status: FileStatus }) {
  const isStriped = status.ecPolicyObj !== undefined;
  const found = useRequest(async () => {
    type BlocksResponse = { LocatedBlocks: { locatedBlocks: readonly LocatedBlock[] } };
    return (await callWebHdfs<BlocksResponse>('GET', 'GET_BLOCK_LOCATIONS', path)).LocatedBlocks.locatedBlocks;
  }, [path, status.replication, status.ecPolicyObj?.name]);
  if (found.failure !== undefined) return <p class="failure">{found.failure}</p>;
  if (found.value === undefined) return null;
  const blocks = found.value;
  if (blocks.length === 0) return <p class="empty">An empty file has no blocks.</p>;
  const racks = racksOf(blocks);
  const nodes = racks.flatMap(([, members]) => members);
  return (
    <div class="blocks">
      <p class="preview-note">
        {formatCountWithNoun(blocks.length, isStriped ? 'block group' : 'block')} on{' '}
        {formatCountWithNoun(nodes.length, 'datanode')} in {formatCountWithNoun(racks.length, 'rack')}.{' '}
        {verdictOn(blocks, status)}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <section class="block-map" tabIndex={0} aria-label="Blocks and datanodes">
        <table>
          <thead>
            <tr>
              <td colSpan={3} />
              {racks.map(([rack, members]) => (
                <th key={rack} class="rack" scope="colgroup" colSpan={members.length}>
                  {rack}
                </th>
              ))}
            </tr>
            <tr>
              <th scope="col">Block</th>
              <th scope="col">Id</th>
              <th scope="col" class="number">
                Size
              </th>
              {nodes.map((name) => (
                <th key={name} class="node" scope="col">
                  <span>{name}</span>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {blocks.slice(0, SHOWN_BLOCKS).map((block, index) => (
              <BlockRow key={block.startOffset} block={block} status={status} number={index + 1} nodes={nodes} />
            ))}
          </tbody>
        </table>
      </section>
      {blocks.length > SHOWN_BLOCKS && <p class="preview-note">These are the first {SHOWN_BLOCKS}.</p>}
    </div>
  );
}

/**
 * How many locations a block needs to be read, and how many it should have. A short group has no empty internal blocks.
 */
function needsOf({ block }: LocatedBlock, { replication, ecPolicyObj: policy }: FileStatus) {
  if (policy === undefined) return { minimum: 1, wanted: replication };
  const minimum = Math.min(policy.numDataUnits, Math.ceil(block.numBytes / policy.cellSize));
  return { minimum, wanted: minimum + policy.numParityUnits };
}

/** A block without a good replica comes with the locations of its corrupt ones. */
function isLost(block: LocatedBlock, status: FileStatus): boolean {
  return block.isCorrupt || block.locations.length < needsOf(block, status).minimum;
}

function verdictOn(blocks: readonly LocatedBlock[], status: FileStatus): string {
  const lost = blocks.filter((block) => isLost(block, status)).length;
  const lacking = blocks.filter((block) => block.locations.length < needsOf(block, status).wanted).length;
  if (status.ecPolicyObj !== undefined) {
    if (lost > 0) return `${formatCountWithNoun(lost, 'block group')} with too few internal blocks to be read.`;
    if (lacking > 0) return `${formatCountWithNoun(lacking, 'block group')} with missing internal blocks.`;
    return `The policy is ${status.ecPolicyObj.name}.`;
  }
  if (lost > 0) return `${formatCountWithNoun(lost, 'block')} without a good replica.`;
  if (lacking > 0) return `${formatCountWithNoun(lacking, 'block')} with fewer than ${status.replication} replicas.`;
  return liveOverview.value?.blocksKnown ? 'Fully replicated.' : 'The replication state is unknown.';
}

interface BlockRowProps {
  readonly block: LocatedBlock;
  readonly status: FileStatus;
  readonly number: number;
  readonly nodes: readonly string[];
}

function BlockRow({ block: located, status, number, nodes }: BlockRowProps) {
  const { block, locations } = located;
  const on = new Set(locations.map(({ name }) => name));
  return (
    <tr class={isLost(located, status) ? 'lost' : undefined}>
      <th scope="row">{number}</th>
      {/* The id of a group is rounded when JSON is parsed. */}
      <td>{status.ecPolicyObj === undefined ? `blk_${block.blockId}` : 'group'}</td>
      <td class="number">{formatBytes(block.numBytes)}</td>
      {nodes.map((name) => (
        <td key={name} class="cell">
          {on.has(name) && <span class="replica" role="img" aria-label={`on ${name}`} title={name} />}
        </td>
      ))}
    </tr>
  );
}

/** The datanodes of a file by rack, both in the order of their names. */
function racksOf(blocks: readonly LocatedBlock[]): readonly (readonly [string, readonly string[]])[] {
  const racks = new Map<string, Set<string>>();
  for (const { networkLocation, name } of blocks.flatMap(({ locations }) => locations)) {
    const members = racks.get(networkLocation) ?? new Set();
    racks.set(networkLocation, members.add(name));
  }
  return [...racks].map(([rack, members]) => [rack, [...members].sort()] as const).sort(([a], [b]) => (a < b ? -1 : 1));
}
