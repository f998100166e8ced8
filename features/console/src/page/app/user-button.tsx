import { User } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { actingUserName, loginSession, logOut, namenodeOrigin, switchUser } from '../api/index.js';
import { Dialog, showDialog } from '../shared/index.js';
import { cancelAllTransfers } from '../transfers/index.js';

/** Shows the current user, and allows switching to another. */
export function UserButton() {
  const me = loginSession.value;
  const name = me?.user ?? (actingUserName.value || 'guest');
  const title = me === undefined ? 'Act as another user' : 'Log out';
  const open = () => showDialog(me === undefined ? <UserDialog /> : <LogoutDialog {...me} />);
  return (
    <button type="button" class="quiet" title={title} onClick={open}>
      <User size={18} aria-hidden="true" />
      <span class="user-name">{name}</span>
    </button>
  );
}

function LogoutDialog({ user, authMethod }: NonNullable<typeof loginSession.value>) {
  const isAutomatic = authMethod === 'KERBEROS' || authMethod === 'CERTIFICATE';
  return (
    <Dialog title={`Logged in as ${user}`} action="Log out" run={() => logOut(namenodeOrigin.value)}>
      <p>
        {isAutomatic
          ? 'Your browser logs in again automatically while it has a ticket or certificate.'
          : 'This ends the login in this browser. Your tokens and your session at the provider stay valid.'}
      </p>
    </Dialog>
  );
}

function UserDialog() {
  const [name, setName] = useState(actingUserName.value);
  const run = async (): Promise<void> => {
    // Unfinished transfers would continue as the new user.
    if (name.trim() !== actingUserName.value) cancelAllTransfers();
    switchUser(name.trim());
  };
  return (
    <Dialog title="Act as another user" action="Continue" run={run}>
      <p>As in HDFS without Kerberos, the user name is not authenticated. A guest has read-only access.</p>
      <label>
        User
        <input value={name} autocomplete="username" onInput={(event) => setName(event.currentTarget.value)} />
      </label>
    </Dialog>
  );
}
