import { postJson, superuserRequiredReason } from '../api/index.js';
import { PermissionGatedButton, runAndNotifyOnError, showNotification } from '../shared/index.js';

const LISTS = [
  { what: 'hosts', text: 'Include and exclude files' },
  { what: 'groups', text: 'Group mappings' },
  { what: 'proxy-users', text: 'Proxy users' },
];

/** Lists that operators edit as files, and that namenodes reload on request. */
export function ReloadConfigListsSection() {
  const read = (what: string, text: string) =>
    runAndNotifyOnError(async () => {
      await postJson('/refresh', { what });
      showNotification(`${text}: refreshed.`);
    });
  return (
    <section class="admin-line" aria-labelledby="lists-title">
      <div>
        <h2 id="lists-title">Refresh</h2>
        <p class="muted">Reloads a part of the configuration on all namenodes.</p>
      </div>
      {LISTS.map(({ what, text }) => (
        <PermissionGatedButton key={what} refusal={superuserRequiredReason()} onClick={() => read(what, text)}>
          {text}
        </PermissionGatedButton>
      ))}
    </section>
  );
}
