import { X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { callWebHdfs, getFileStatus, getJson, isFederated, type MountPointOwner } from '../api/index.js';
import {
  baseName,
  formatBytes,
  formatCountWithNoun,
  formatDateTime,
  formatOwningNameservices,
  isInSnapshot,
  useDeniedOperations,
  useRequest,
} from '../shared/index.js';
import { AclSection } from './acl.jsx';
import { CompressionSection } from './compression.jsx';
import { EffectiveAccessSection } from './effective-access.jsx';
import { EncryptionZoneSection } from './encryption.jsx';
import { ErasureCodingSection } from './erasure-coding.jsx';
import { PermissionsSection } from './permissions.jsx';
import type { DetailsSectionProps } from './props.js';
import { QuotaSection } from './quotas.jsx';
import { SnapshotsSection } from './snapshots.jsx';
import { ReplicationAndStorageSection } from './storage.jsx';
import { UndeleteSection } from './undelete.jsx';
import { XAttrSection } from './xattr-section.jsx';

interface Summary {
  readonly fileCount: number;
  readonly directoryCount: number;
  readonly length: number;
  readonly spaceConsumed: number;
  readonly quota: number;
  readonly spaceQuota: number;
}

export interface DetailsPanelProps {
  readonly path: string;
  /** A change counter. The details are fetched again when it increases. */
  readonly changes: number;
  readonly changed: () => void;
  readonly close: () => void;
}

/** The panel that shows and edits the attributes of a file or directory. */
export function DetailsPanel({ path, changes, changed, close }: DetailsPanelProps) {
  const found = useRequest(() => getFileStatus(path), [path, changes]);
  const refusals = useDeniedOperations(path, changes);
  return (
    <aside class="details" aria-label="Details">
      <header>
        <h2>{baseName(path) || '/'}</h2>
        <button type="button" class="quiet" aria-label="Close the details" onClick={close}>
          <X size={16} />
        </button>
      </header>
      {found.failure !== undefined && <p class="failure">{found.failure}</p>}
      {found.value !== undefined && (
        <Sections key={path} path={path} changed={changed} refusals={refusals} status={found.value} />
      )}
    </aside>
  );
}

function Sections(props: DetailsSectionProps) {
  const { path, status } = props;
  // The content summary is denied if there is a directory below that the user may not read. The other sections do not
  // need it.
  const { value, failure } = useRequest(
    () => callWebHdfs<{ ContentSummary: Summary }>('GET', 'GETCONTENTSUMMARY', path),
    [path, status],
  );
  const summary = value?.ContentSummary;
  const isDirectory = status.type === 'DIRECTORY';
  return (
    <>
      <dl class="facts">
        {isDirectory && <Fact name="Contains">{summary === undefined ? failure : contentsText(summary)}</Fact>}
        <Fact name="Size">{formatBytes(summary?.length ?? null)}</Fact>
        <Fact name="Space consumed">{formatBytes(summary?.spaceConsumed ?? null)}</Fact>
        <Fact name="Modified">{formatDateTime(status.modificationTime)}</Fact>
        {status.accessTime > 0 && <Fact name="Accessed">{formatDateTime(status.accessTime)}</Fact>}
        {!isDirectory && <Fact name="Block size">{formatBytes(status.blockSize)}</Fact>}
        {isFederated.value && <Owners path={path} />}
      </dl>
      {isDirectory && !isInSnapshot(path) && <UndeleteSection {...props} />}
      <PermissionsSection {...props} />
      <AclSection {...props} />
      <EffectiveAccessSection {...props} />
      <ReplicationAndStorageSection {...props} />
      {isDirectory && <ErasureCodingSection {...props} />}
      <CompressionSection {...props} />
      <EncryptionZoneSection {...props} />
      <XAttrSection {...props} />
      {isDirectory && summary !== undefined && <QuotaSection {...props} summary={summary} />}
      {isDirectory && <SnapshotsSection {...props} />}
    </>
  );
}

function Owners({ path }: { readonly path: string }) {
  type OwnersResponse = { readonly owners: readonly MountPointOwner[] };
  const { value } = useRequest(
    () => getJson<OwnersResponse>(`/federation/owners?${new URLSearchParams({ path })}`),
    [path],
  );
  return <Fact name="Nameservice">{value && <a href="/federation">{formatOwningNameservices(value.owners)}</a>}</Fact>;
}

function Fact({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

function contentsText({ fileCount, directoryCount }: Summary): string {
  // The directory itself is counted too.
  return `${formatCountWithNoun(fileCount, 'file')}, ${formatCountWithNoun(directoryCount - 1, 'directory', 'directories')}`;
}
