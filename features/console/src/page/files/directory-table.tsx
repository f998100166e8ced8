import { ArrowDown, ArrowUp, File, Folder, Link } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import { encodePath, type FileHealthProblem, type FileStatus } from '../api/index.js';
import { ProblemBadge, useProblemBadges } from '../problems/index.js';
import {
  formatBytes,
  formatDateTime,
  formatPermission,
  joinPath,
  navigate,
  parentOf,
  useVisibleRows,
} from '../shared/index.js';
import type { EntryWithTotalSize } from './directory-sizes.js';
import type { EntrySelection } from './selection.js';
import type { SortKey, SortOrder } from './sort.js';

const ROW_PX = 32;
const ICON_PX = 16;
/** Created once, which halves the rendering cost of a row. */
const ICONS = {
  DIRECTORY: <Folder size={ICON_PX} class="directory" aria-label="Directory" />,
  SYMLINK: <Link size={ICON_PX} aria-label="Link" />,
  FILE: <File size={ICON_PX} aria-label="File" />,
};

const COLUMNS: readonly { readonly key: SortKey; readonly text: string; readonly class: string }[] = [
  { key: 'name', text: 'Name', class: 'name' },
  { key: 'length', text: 'Size', class: 'size' },
  { key: 'modificationTime', text: 'Modified', class: 'changed' },
  { key: 'owner', text: 'Owner', class: 'owner' },
  { key: 'permission', text: 'Permissions', class: 'permission' },
  { key: 'replication', text: 'Replication', class: 'replication' },
];

interface GridProps {
  readonly path: string;
  readonly rows: readonly FileStatus[];
  readonly order: SortOrder;
  readonly selection: EntrySelection;
  readonly reorder: (order: SortOrder) => void;
  /** Handles a keyboard shortcut for the selection. Returns true if the key was handled. */
  readonly act: (key: string) => boolean;
}

/** The entries of a directory as a virtualized table: only the visible rows are rendered. */
export function DirectoryTable({ path, rows, order, selection, reorder, act }: GridProps) {
  const { scroller, first, end, show } = useVisibleRows(rows.length, ROW_PX, ROW_PX);
  const { active } = selection;
  const marks = useProblemBadges(path);
  useEffect(() => {
    if (scroller.current !== null) scroller.current.scrollTop = 0;
  }, [path]);

  const step = (to: number, extend: boolean) => {
    const row = Math.min(Math.max(0, to), rows.length - 1);
    if (extend) selection.choose(row, 'extend');
    else selection.goTo(row);
    show(row);
  };
  const press = (event: KeyboardEvent) => {
    const page = Math.max(1, end - first - 20);
    const steps: Record<string, number> = {
      ArrowDown: active + 1,
      ArrowUp: active - 1,
      PageDown: active + page,
      PageUp: active - page,
      Home: 0,
      End: rows.length - 1,
    };
    const to = steps[event.key];
    const entry = rows[active];
    if (to !== undefined) step(to, event.shiftKey);
    else if (event.key === ' ') selection.choose(active, event.shiftKey ? 'extend' : 'toggle');
    else if (event.key === 'Enter' && entry !== undefined) navigate(linkTo(path, entry));
    else if (event.key === 'Backspace') navigate(`/files${encodePath(parentOf(path))}`);
    else if (event.key === 'Escape') selection.clear();
    else if (event.key === 'a' && (event.ctrlKey || event.metaKey)) selection.all();
    else if (event.ctrlKey || event.metaKey || event.altKey || !act(event.key)) return;
    event.preventDefault();
  };

  return (
    <div
      class="grid"
      ref={scroller}
      role="grid"
      aria-label={`Contents of ${path}`}
      aria-rowcount={rows.length + 1}
      aria-multiselectable="true"
      aria-activedescendant={rows.length === 0 ? undefined : `row-${active}`}
      tabIndex={0}
      onKeyDown={press}
    >
      <div role="row" class="grid-head" aria-rowindex={1}>
        <span role="columnheader" class="pick" aria-label="Selected" />
        {COLUMNS.map(({ key, text, class: name }) => (
          <span
            key={key}
            role="columnheader"
            class={name}
            aria-sort={order.key !== key ? 'none' : order.down ? 'descending' : 'ascending'}
          >
            <button type="button" onClick={() => reorder({ key, down: order.key === key && !order.down })}>
              {text}
              {order.key === key && (order.down ? <ArrowDown size={12} /> : <ArrowUp size={12} />)}
            </button>
          </span>
        ))}
      </div>
      <div role="presentation" class="grid-rows" style={{ height: `${rows.length * ROW_PX}px` }}>
        {rows.slice(first, end).map((entry, index) => (
          <Row
            key={entry.pathSuffix}
            row={first + index}
            path={path}
            entry={entry}
            problem={marks?.get(entry.pathSuffix)}
            selection={selection}
          />
        ))}
      </div>
    </div>
  );
}

interface RowProps {
  readonly row: number;
  readonly path: string;
  readonly entry: EntryWithTotalSize;
  readonly problem: FileHealthProblem | undefined;
  readonly selection: EntrySelection;
}

function Row({ row, path, entry, problem, selection }: RowProps) {
  const chosen = selection.names.has(entry.pathSuffix);
  const choose = (event: MouseEvent) => {
    if ((event.target as Element).closest('a, input') !== null) return;
    selection.choose(row, event.shiftKey ? 'extend' : event.ctrlKey || event.metaKey ? 'toggle' : 'alone');
  };
  const isDirectory = entry.type === 'DIRECTORY';
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the grid has the keyboard, and says which row is active
    <div
      role="row"
      id={`row-${row}`}
      class={row === selection.active ? 'grid-row active' : 'grid-row'}
      aria-rowindex={row + 2}
      aria-selected={chosen}
      style={{ transform: `translateY(${row * ROW_PX}px)` }}
      onClick={choose}
    >
      <span role="gridcell" class="pick">
        <input
          type="checkbox"
          tabIndex={-1}
          checked={chosen}
          aria-label={`Select ${entry.pathSuffix}`}
          onClick={(event) => selection.choose(row, event.shiftKey ? 'extend' : 'toggle')}
        />
      </span>
      <span role="gridcell" class="name">
        {ICONS[entry.type]}
        <a href={linkTo(path, entry)} tabIndex={-1} title={entry.pathSuffix}>
          {entry.pathSuffix}
        </a>
        <ProblemBadge problem={problem} below={isDirectory} />
      </span>
      <span role="gridcell" class="size">
        {formatBytes(isDirectory && !entry.isSummed ? null : entry.length)}
      </span>
      <span role="gridcell" class="changed">
        {formatDateTime(entry.modificationTime)}
      </span>
      <span role="gridcell" class="owner" title={`${entry.owner}:${entry.group}`}>
        {entry.owner}
      </span>
      <span role="gridcell" class="permission">
        {formatPermission(entry.permission)}
        {entry.aclBit ? '+' : ''}
      </span>
      <span role="gridcell" class="replication">
        {isDirectory ? '' : redundancyText(entry)}
      </span>
    </div>
  );
}

function linkTo(directory: string, entry: FileStatus): string {
  return `/files${encodePath(joinPath(directory, entry.pathSuffix))}`;
}

/** The number of replicas, or the data and parity units of an erasure-coded file. */
function redundancyText({ replication, ecPolicyObj: policy }: FileStatus): string {
  return policy === undefined ? String(replication) : `${policy.numDataUnits}+${policy.numParityUnits}`;
}
