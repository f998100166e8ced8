import { encodePath, getJson, type Quota } from '../api/index.js';
import { Bar, countText, sizeText, useAnswer } from '../parts/index.js';

/** The directories with a quota below a path, the fullest first. */
export function Quotas({ path }: { readonly path: string }) {
  type Answer = { readonly quotas: readonly (Quota & { readonly path: string })[] };
  const { value } = useAnswer(() => getJson<Answer>(`/quotas?${new URLSearchParams({ path })}`), [path]);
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
                <td>{spaceBytes !== null && <Part used={spaceUsedBytes} of={spaceBytes} write={sizeText} />}</td>
                <td>{names !== null && <Part used={namesUsed} of={names} write={countText} />}</td>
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
      <Bar share={used / of} />{' '}
      <span class="muted">
        {write(used)} of {write(of)}
      </span>
    </>
  );
}
