import { change, superuserOnly } from '../api/index.js';
import { attempt, Button, notify } from '../parts/index.js';

const LISTS = [
  { what: 'hosts', text: 'Allowed datanodes' },
  { what: 'groups', text: 'Groups of users' },
  { what: 'proxy-users', text: 'Proxy users' },
];

/** Lists that operators edit as files, and that namenodes reload on request. */
export function Lists() {
  const read = (what: string, text: string) =>
    attempt(async () => {
      await change('/refresh', { what });
      notify(`${text}: read again.`);
    });
  return (
    <section class="admin-line" aria-labelledby="lists-title">
      <div>
        <h2 id="lists-title">Lists</h2>
        <p class="muted">After you change one of these lists, reload it on the namenodes.</p>
      </div>
      {LISTS.map(({ what, text }) => (
        <Button key={what} refusal={superuserOnly()} onClick={() => read(what, text)}>
          {text}
        </Button>
      ))}
    </section>
  );
}
