import { quotaShare } from '../../server/contract/quota-share.js';
import { encodePath, getJson, type Quota } from '../api/index.js';
import { formatBytes, formatCount, UsageBar, useRequest } from '../shared/index.js';

/** The directories with a quota below a path, the fullest first. */
export function DirectoryQuotaList({ path }: { readonly path: string }) {
  type QuotasResponse = { readonly quotas: readonly (Quota & { readonly path: string })[] };
  const { value } = useRequest(() => getJson<QuotasResponse>(`/quotas?${new URLSearchParams({ path })}`), [path]);
  const quotas = value?.quotas ?? [];
  if (quotas.length === 0) return null;
  return (
    <section aria-labelledby="quotas-title">
      <h2 id="quotas-title">Quotas</h2>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <div class="wide-table" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th scope="col">Directory</th>
              <th scope="col">Space quota</th>
              <th scope="col">Name quota</th>
            </tr>
          </thead>
          <tbody>
            {quotas.map(({ path: directory, names, namesUsed, spaceBytes, spaceUsedBytes }) => (
              <tr key={directory}>
                <th scope="row">
                  <a href={`/files${encodePath(directory)}`}>{directory}</a>
                </th>
                <td>{spaceBytes !== null && <Part used={spaceUsedBytes} of={spaceBytes} write={formatBytes} />}</td>
                <td>{names !== null && <Part used={namesUsed} of={names} write={formatCount} />}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

interface PartProps {
  readonly used: number;
  readonly of: number;
  readonly write: (value: number) => string;
}

function Part({ used, of, write }: PartProps) {
  return (
    <>
      <UsageBar share={quotaShare(used, of)} />{' '}
      <span class="muted">
        {write(used)} of {write(of)}
      </span>
    </>
  );
}
