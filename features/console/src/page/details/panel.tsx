import { X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { getJson, hdfs, isFederated, type Owner, statusOf } from '../api/index.js';
import {
  counted,
  isInSnapshot,
  nameOf,
  ownersText,
  sizeText,
  timeText,
  useAnswer,
  useRefusals,
} from '../parts/index.js';
import { AccessList } from './access-list.jsx';
import { Attributes } from './attributes.jsx';
import { Compression } from './compression.jsx';
import { Deleted } from './deleted.jsx';
import { Encryption } from './encryption.jsx';
import { ErasureCoding } from './erasure-coding.jsx';
import type { SectionProps } from './props.js';
import { Quotas } from './quotas.jsx';
import { Rights } from './rights.jsx';
import { Snapshots } from './snapshots.jsx';
import { Storage } from './storage.jsx';
import { UserAccess } from './user-access.jsx';

interface Summary {
  readonly fileCount: number;
  readonly directoryCount: number;
  readonly length: number;
  readonly spaceConsumed: number;
  readonly quota: number;
  readonly spaceQuota: number;
}

export interface PanelProps {
  readonly path: string;
  /** A change counter. The details are fetched again when it increases. */
  readonly changes: number;
  readonly changed: () => void;
  readonly close: () => void;
}

/** The panel that shows and edits the attributes of a file or directory. */
export function DetailsPanel({ path, changes, changed, close }: PanelProps) {
  const found = useAnswer(() => statusOf(path), [path, changes]);
  const refusals = useRefusals(path, changes);
  return (
    <aside class="details" aria-label="Details">
      <header>
        <h2>{nameOf(path) || '/'}</h2>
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

function Sections(props: SectionProps) {
  const { path, status } = props;
  // The content summary is denied if there is a directory below that the user may not read. The other sections do not
  // need it.
  const { value, failure } = useAnswer(
    () => hdfs<{ ContentSummary: Summary }>('GET', 'GETCONTENTSUMMARY', path),
    [path, status],
  );
  const summary = value?.ContentSummary;
  const isDirectory = status.type === 'DIRECTORY';
  return (
    <>
      <dl class="facts">
        {isDirectory && <Fact name="Contains">{summary === undefined ? failure : contentsText(summary)}</Fact>}
        <Fact name="Size">{sizeText(summary?.length ?? null)}</Fact>
        <Fact name="Space consumed">{sizeText(summary?.spaceConsumed ?? null)}</Fact>
        <Fact name="Modified">{timeText(status.modificationTime)}</Fact>
        {status.accessTime > 0 && <Fact name="Accessed">{timeText(status.accessTime)}</Fact>}
        {!isDirectory && <Fact name="Block size">{sizeText(status.blockSize)}</Fact>}
        {isFederated.value && <Owners path={path} />}
      </dl>
      {isDirectory && !isInSnapshot(path) && <Deleted {...props} />}
      <Rights {...props} />
      <AccessList {...props} />
      <UserAccess {...props} />
      <Storage {...props} />
      {isDirectory && <ErasureCoding {...props} />}
      <Compression {...props} />
      <Encryption {...props} />
      <Attributes {...props} />
      {isDirectory && summary !== undefined && <Quotas {...props} summary={summary} />}
      {isDirectory && <Snapshots {...props} />}
    </>
  );
}

function Owners({ path }: { readonly path: string }) {
  type Answer = { readonly owners: readonly Owner[] };
  const { value } = useAnswer(() => getJson<Answer>(`/federation/owners?${new URLSearchParams({ path })}`), [path]);
  return <Fact name="Nameservice">{value && <a href="/federation">{ownersText(value.owners)}</a>}</Fact>;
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
  return `${counted(fileCount, 'file')}, ${counted(directoryCount - 1, 'directory', 'directories')}`;
}
