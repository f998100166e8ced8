import { postJson, type SubtreeMove } from '../api/index.js';
import { Dialog, FileLink, formatCountWithNoun, formatDuration, formatShortTime, showDialog } from '../shared/index.js';

interface MovesProps {
  readonly moves: readonly SubtreeMove[];
  readonly changed: () => void;
}

/** The moves that run or wait, and then those that have ended, newest first. */
export function SubtreeMovesSection({ moves, changed }: MovesProps) {
  const confirmCancel = ({ id, path }: SubtreeMove) =>
    showDialog(
      <Dialog
        title={`Stop moving ${path}?`}
        action="Stop the move"
        run={() => postJson('/federation/cancel', { id }).then(changed)}
      >
        <p>Entries that have already moved stay at the destination. No data is lost.</p>
      </Dialog>,
    );
  const ended = moves.filter(({ endedMs }) => endedMs !== null).reverse();
  return (
    <section aria-labelledby="moves-title">
      <h2 id="moves-title">Moves</h2>
      <ul class="moves">
        {[...moves.filter(({ endedMs }) => endedMs === null), ...ended].map((move) => (
          <li key={move.id}>
            <div>
              <p>
                <FileLink path={move.path} /> {whereText(move)}
              </p>
              <p class="muted">
                {formatShortTime(move.acceptedMs, Date.now())}, by {move.user}
              </p>
            </div>
            <div>
              {move.state === 'running' && <Progress move={move} />}
              <p class={move.state === 'failed' ? 'failure' : undefined}>{stateText(move)}</p>
              {move.problem !== null && <p class="muted">{move.problem}</p>}
            </div>
            {move.endedMs === null && (
              <button type="button" aria-label={`Cancel the move of ${move.path}`} onClick={() => confirmCancel(move)}>
                Cancel
              </button>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Progress({ move: { entries, expectedEntries } }: { readonly move: SubtreeMove }) {
  // An entry that changes is copied again, so there may be more than expected.
  const known = expectedEntries ? { value: Math.min(entries, expectedEntries), max: expectedEntries } : {};
  return <progress aria-label="Copied entries" {...known} />;
}

function whereText({ kind, targets }: SubtreeMove): string {
  if (kind === 'spread') return 'over all nameservices';
  return `${kind === 'merge' ? 'merged into' : 'to'} ${targets.join(', ')}`;
}

function stateText({ state, entries, frozenMs, acceptedMs, endedMs }: SubtreeMove): string {
  const amount = formatCountWithNoun(entries, 'entry', 'entries');
  switch (state) {
    case 'waiting':
      return 'Queued';
    case 'running':
      return `${amount} copied`;
    case 'done':
      return `${amount} in ${formatDuration(Math.max(1000, (endedMs ?? 0) - acceptedMs))}. Requests were blocked for at most ${frozenMs}\u00a0ms.`;
    case 'cancelled':
      return 'Cancelled';
    case 'failed':
      return 'Failed';
  }
}
