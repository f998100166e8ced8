import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { getJson, superuserRequiredReason } from '../api/index.js';
import { formatDateTime, PermissionGatedButton, runAndNotifyOnError } from '../shared/index.js';
import { saveBlob } from '../transfers/index.js';

/** Downloads a support bundle for the cluster, which always includes this node. */
export function SupportBundleButton({ node = '' }: { readonly node?: string }) {
  const [busy, setBusy] = useState(false);
  const save = async () => {
    setBusy(true);
    const bundle = await getJson(`/support-bundle?${new URLSearchParams({ node })}`).finally(() => setBusy(false));
    const name = `rfs-support-${formatDateTime(Date.now()).replace(/\D/g, '-')}.json`;
    saveBlob(new Blob([JSON.stringify(bundle, null, 1)], { type: 'application/json' }), name);
  };
  return (
    <PermissionGatedButton
      refusal={busy ? 'Collecting data from the nodes.' : superuserRequiredReason()}
      onClick={() => runAndNotifyOnError(save)}
    >
      <Download size={16} aria-hidden="true" />
      {busy ? 'Collecting data…' : 'Save a support bundle'}
    </PermissionGatedButton>
  );
}
