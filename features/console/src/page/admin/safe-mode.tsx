import type { ClusterOverview } from '../api/index.js';
import { superuserRequiredReason } from '../api/index.js';
import { ConfirmChangeDialog, PermissionGatedButton, showDialog, showNotification } from '../shared/index.js';

/** Safe mode, in which the namespace is read-only. */
export function SafeModeSection({ state }: { readonly state: ClusterOverview['safeMode'] }) {
  const on = state !== null;
  const openConfirmation = () =>
    showDialog(
      <ConfirmChangeDialog
        title={on ? 'Leave safe mode?' : 'Enter safe mode?'}
        action={on ? 'Leave safe mode' : 'Enter safe mode'}
        path="/safemode"
        body={{ on: !on }}
        done={() => showNotification(on ? 'The file system is writable again.' : 'Safe mode is on.')}
      >
        <p>
          {on
            ? 'The file system becomes writable immediately.'
            : 'The file system is read-only until safe mode is turned off.'}
        </p>
      </ConfirmChangeDialog>,
    );
  return (
    <section class="admin-line" aria-labelledby="safe-mode-title">
      <div>
        <h2 id="safe-mode-title">Safe mode</h2>
        <p class={on ? 'level-warning' : 'muted'}>
          {state?.text ?? 'Safe mode is off. In safe mode, the file system is read-only.'}
        </p>
      </div>
      <PermissionGatedButton refusal={superuserRequiredReason()} onClick={openConfirmation}>
        {on ? 'Leave safe mode' : 'Enter safe mode'}
      </PermissionGatedButton>
    </section>
  );
}
