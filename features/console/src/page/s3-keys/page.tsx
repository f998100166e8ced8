import { useState } from 'preact/hooks';
import { currentUser, getJson, loginSession, postJson } from '../api/index.js';
import {
  CopyableCommand,
  DataTable,
  Dialog,
  formatDateTime,
  InlineSaveForm,
  showDialog,
  showNotification,
  useRequest,
} from '../shared/index.js';

interface Key {
  readonly accessKeyId: string;
  readonly user: string;
  readonly createdMs: number;
  readonly expiresMs: number | null;
}

interface NewKey extends Pick<Key, 'accessKeyId' | 'user'> {
  readonly secretKey: string;
}

const DAY_MS = 86_400_000;

async function readKeys(): Promise<readonly Key[]> {
  const all: Key[] = [];
  for (let startAfter: string | null = ''; startAfter !== null;) {
    const page: { keys: Key[]; nextAfter: string | null } = await getJson(
      `/s3-keys?${new URLSearchParams({ startAfter })}`,
    );
    for (const key of page.keys) all.push(key);
    startAfter = page.nextAfter;
  }
  return all;
}

/** The keys with which S3 clients act as a user. */
export function S3KeysPage() {
  const [changes, setChanges] = useState(0);
  const [owner, setOwner] = useState('');
  const [days, setDays] = useState('');
  const [made, setMade] = useState<NewKey>();
  const { value: keys, failure } = useRequest(readKeys, [currentUser.value?.user, changes]);
  const create = async () => {
    const lifetimeMs = days === '' ? undefined : Number(days) * DAY_MS;
    setMade(await postJson<NewKey>('/s3-keys', { user: owner || undefined, lifetimeMs }));
    setChanges(changes + 1);
  };
  const confirmRevoke = ({ accessKeyId, user }: Key) => {
    const revoke = async () => {
      await postJson('/s3-keys/revoke', { accessKeyId });
      showNotification(`${accessKeyId} is revoked.`);
      if (made?.accessKeyId === accessKeyId) setMade(undefined);
      setChanges(changes + 1);
    };
    showDialog(
      <Dialog title={`Revoke ${accessKeyId}?`} action="Revoke permanently" danger run={revoke}>
        <p>Programs that use this key can no longer act as {user}.</p>
      </Dialog>,
    );
  };
  const byToken = loginSession.value?.authMethod === 'TOKEN';
  return (
    <div class="page s3-keys">
      <header class="page-title">
        <h1>S3 keys</h1>
        <p class="muted">With a key, an S3 client has the permissions of its user.</p>
      </header>
      <InlineSaveForm
        action="Create a key"
        refusal={
          byToken
            ? 'A session authenticated with a delegation token cannot create keys. Log in with Kerberos, OIDC or a certificate.'
            : undefined
        }
        run={create}
      >
        {currentUser.value?.superuser && (
          <label>
            User
            <input
              placeholder={currentUser.value.user}
              value={owner}
              onInput={(event) => setOwner(event.currentTarget.value)}
            />
          </label>
        )}
        <label>
          Lifetime in days
          <input
            type="number"
            min="1"
            placeholder="no limit"
            value={days}
            onInput={(event) => setDays(event.currentTarget.value)}
          />
        </label>
      </InlineSaveForm>
      {made !== undefined && (
        <section aria-labelledby="new-key-title">
          <h2 id="new-key-title">The new key of {made.user}</h2>
          <p>Copy it now. The secret is not shown again.</p>
          <CopyableCommand
            text={`export AWS_ACCESS_KEY_ID=${made.accessKeyId} AWS_SECRET_ACCESS_KEY=${made.secretKey}`}
          />
        </section>
      )}
      {failure !== undefined && <p class="failure">{failure}</p>}
      {keys?.length === 0 && <p class="muted">There is no key yet.</p>}
      {keys !== undefined && keys.length > 0 && (
        <DataTable
          label="Keys"
          columns={['Access key id', 'User', 'Created', 'Expires', 'Action']}
          rows={keys.map((key) => [
            <code key="id">{key.accessKeyId}</code>,
            key.user,
            formatDateTime(key.createdMs),
            key.expiresMs === null ? 'never' : formatDateTime(key.expiresMs),
            <button
              key="revoke"
              type="button"
              aria-label={`Revoke ${key.accessKeyId}`}
              onClick={() => confirmRevoke(key)}
            >
              Revoke
            </button>,
          ])}
        />
      )}
    </div>
  );
}
