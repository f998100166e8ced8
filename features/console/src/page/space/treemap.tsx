import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type DirectorySpaceUsage, encodePath } from '../api/index.js';
import { formatBytes, formatCount } from '../shared/index.js';
import { type TreemapColoring, treemapColorClass } from './colors.js';
import { layOutTreemap, TREEMAP_TILE_HEADER_PX, type TreemapMetric, type TreemapTile } from './treemap-layout.js';

interface MapProps {
  readonly space: DirectorySpaceUsage;
  readonly by: TreemapMetric;
  readonly coloring: TreemapColoring;
}

const LABEL_PX = 44;
/** The minimum tile height at which the size is shown below the name. */
const TWO_LINES_PX = 38;

/** The treemap of a directory. The table beside it has the same data for screen reader and keyboard users. */
export function SpaceTreemap({ space, by, coloring }: MapProps) {
  const place = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const measure = () => setSize({ width: element.clientWidth, height: element.clientHeight });
    const sizes = new ResizeObserver(measure);
    sizes.observe(element);
    measure();
    return () => sizes.disconnect();
  }, []);
  const tiles = size.width === 0 ? [] : layOutTreemap(space, by, size.width, size.height);
  return (
    <div class="space-map" ref={place} aria-hidden="true">
      {tiles.map((tile) => (
        <TileLink
          key={`${tile.path} ${tile.name}`}
          tile={tile}
          by={by}
          color={treemapColorClass(tile.child, coloring)}
        />
      ))}
    </div>
  );
}

function TileLink({
  tile,
  by,
  color,
}: {
  readonly tile: TreemapTile;
  readonly by: TreemapMetric;
  readonly color: string;
}) {
  const { path, name, child, size, x, y, width, height, frame } = tile;
  const amount = by === 'bytes' ? formatBytes(size) : formatCount(size);
  const labelled = width >= LABEL_PX && height >= TREEMAP_TILE_HEADER_PX;
  const lines = frame || height >= TWO_LINES_PX ? 'lines' : '';
  const isFile = child !== undefined && child.kind !== 'directory';
  return (
    <a
      class={['tile', frame ? 'frame' : color, labelled ? `labelled ${lines}` : ''].join(' ')}
      href={`${isFile ? '/files' : '/space'}${encodePath(path)}`}
      tabIndex={-1}
      title={`${path}${child === undefined ? `, ${name}` : ''}: ${amount}${child === undefined ? '' : `, ${child.owner}`}`}
      style={{ left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` }}
    >
      {labelled && (
        <>
          <b>{name}</b> <span>{amount}</span>
        </>
      )}
    </a>
  );
}
