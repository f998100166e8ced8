import { change, superuserOnly } from '../api/index.js';
import { attempt, Button, notify } from '../parts/index.js';

const LISTS = [
  { what: 'hosts', text: 'Include and exclude files' },
  { what: 'groups', text: 'Group mappings' },
  { what: 'proxy-users', text: 'Proxy users' },
];

/** Lists that operators edit as files, and that namenodes reload on request. */
export function Lists() {
  const read = (what: string, text: string) =>
    attempt(async () => {
      await change('/refresh', { what });
      notify(`${text}: refreshed.`);
    });
  return (
    <section class="admin-line" aria-labelledby="lists-title">
      <div>
        <h2 id="lists-title">Refresh</h2>
        <p class="muted">Reloads a part of the configuration on all namenodes.</p>
      </div>
      {LISTS.map(({ what, text }) => (
        <Button key={what} refusal={superuserOnly()} onClick={() => read(what, text)}>
          {text}
        </Button>
      ))}
    </section>
  );
}
