import { hierarchy, treemap, treemapSquarify } from 'd3-hierarchy';
import type { ChildSpaceUsage, DirectorySpaceUsage, UnlistedEntryTotals } from '../api/index.js';

export type TreemapMetric = 'bytes' | 'files';

/** One rectangle of the map, in pixels. */
export interface TreemapTile {
  readonly path: string;
  readonly name: string;
  /** Undefined for the tile that sums up the unlisted entries. */
  readonly child: ChildSpaceUsage | undefined;
  readonly size: number;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  /** True if the tile contains nested tiles, below a title line. */
  readonly frame: boolean;
}

interface Node {
  readonly path: string;
  readonly name: string;
  readonly child: ChildSpaceUsage | undefined;
  readonly own: number;
  readonly children: readonly Node[];
}

export const TREEMAP_TILE_HEADER_PX = 20;
const GAP_PX = 2;
const SMALLEST_PX = 4;

/** Lays out a directory's children and grandchildren as a treemap, with areas proportional to their usage. */
export function layOutTreemap(
  space: DirectorySpaceUsage,
  by: TreemapMetric,
  width: number,
  height: number,
): readonly TreemapTile[] {
  const root: Node = {
    path: space.path,
    name: '',
    child: undefined,
    own: 0,
    children: nodesOf(space.path, space.children, space.rest, by),
  };
  const tree = hierarchy(root, (node) => [...node.children])
    .sum((node) => node.own)
    .sort((a, b) => (b.value ?? 0) - (a.value ?? 0));
  const laidOut = treemap<Node>()
    .tile(treemapSquarify.ratio(1.4))
    .size([width, height])
    .paddingInner(GAP_PX)
    .paddingOuter((node) => (node.depth === 0 ? 0 : GAP_PX))
    // Must follow the call that sets the padding of all four sides.
    .paddingTop((node) => (node.depth === 0 ? 0 : TREEMAP_TILE_HEADER_PX))
    .round(true)(tree);
  return laidOut
    .descendants()
    .slice(1)
    .map(({ data, value = 0, x0, y0, x1, y1, children }) => ({
      path: data.path,
      name: data.name,
      child: data.child,
      size: value,
      x: x0,
      y: y0,
      width: x1 - x0,
      height: y1 - y0,
      frame: children !== undefined,
    }))
    .filter((tile) => tile.width >= SMALLEST_PX && tile.height >= SMALLEST_PX);
}

/** The usage of a child, or of the unlisted entries. */
export function treemapWeightOf(
  of: Pick<ChildSpaceUsage, 'spaceBytes' | 'files' | 'directories'>,
  by: TreemapMetric,
): number {
  return by === 'bytes' ? (of.spaceBytes ?? 0) : (of.files ?? 0) + (of.directories ?? 0);
}

function nodesOf(
  path: string,
  children: readonly ChildSpaceUsage[],
  rest: UnlistedEntryTotals | undefined,
  by: TreemapMetric,
): readonly Node[] {
  const above = path === '/' ? '' : path;
  const nodes = children.map((child) => {
    const own = `${above}/${child.name}`;
    const inner = child.children === undefined ? [] : nodesOf(own, child.children, child.rest, by);
    const total = treemapWeightOf(child, by);
    const within = inner.length > 0;
    return { path: own, name: child.name, child, own: within ? 0 : total, children: inner };
  });
  if (rest === undefined || (rest.count === 0 && treemapWeightOf(rest, by) === 0)) return nodes;
  // Without unlisted entries, the rest is what snapshots retain of former entries.
  const name = rest.count === 0 ? 'only in snapshots' : `${rest.count.toLocaleString('en')} others`;
  return [...nodes, { path, name, child: undefined, own: treemapWeightOf(rest, by), children: [] }];
}
