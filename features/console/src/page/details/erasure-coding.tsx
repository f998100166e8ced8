import { useState } from 'preact/hooks';
import { callWebHdfs } from '../api/index.js';
import { CollapsibleSection, InlineSaveForm, useRequest } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

interface PolicyInfo {
  readonly state: 'ENABLED' | 'DISABLED' | 'REMOVED';
  readonly policy: { readonly name: string; readonly numDataUnits: number; readonly numParityUnits: number };
}

/** HDFS's name of the policy that turns erasure coding off below a directory. */
const REPLICATION = 'replication';
const INHERITED = '';

/** The erasure coding policy that new files of a directory get. */
export function ErasureCodingSection({ path, status, refusals, changed }: DetailsSectionProps) {
  type PoliciesResponse = { ErasureCodingPolicies: { ErasureCodingPolicyInfo: readonly PolicyInfo[] } };
  const { value, failure } = useRequest(() => callWebHdfs<PoliciesResponse>('GET', 'GETECPOLICIES', '/'), ['', status]);
  const policies =
    value?.ErasureCodingPolicies.ErasureCodingPolicyInfo.filter(({ state }) => state !== 'REMOVED') ?? [];
  const present = status.ecPolicyObj?.name ?? REPLICATION;
  const [chosen, choose] = useState<string>();
  const wanted = policies.find(({ policy }) => policy.name === (chosen ?? present));
  const mustEnable = chosen !== undefined && wanted?.state === 'DISABLED';
  const save = async () => {
    if (mustEnable) await callWebHdfs('PUT', 'ENABLEECPOLICY', '/', { ecpolicy: chosen });
    if (chosen === INHERITED) await callWebHdfs('POST', 'UNSETECPOLICY', path);
    else await callWebHdfs('PUT', 'SETECPOLICY', path, { ecpolicy: chosen });
    choose(undefined);
    changed();
  };
  return (
    <CollapsibleSection title="Erasure coding" summary={present === REPLICATION ? 'none' : present}>
      {failure !== undefined && <p class="failure">{failure}</p>}
      <InlineSaveForm
        action={mustEnable ? 'Enable and save' : 'Save'}
        disabled={(chosen ?? present) === present}
        refusal={refusals.write}
        run={save}
      >
        <label>
          Policy for new files
          <select value={chosen ?? present} onChange={(event) => choose(event.currentTarget.value)}>
            <option value={REPLICATION}>Replication</option>
            {policies.map(({ state, policy: { name } }) => (
              <option key={name} value={name} disabled={state === 'DISABLED' && refusals.administer !== undefined}>
                {state === 'DISABLED' ? `${name} (not enabled)` : name}
              </option>
            ))}
            <option value={INHERITED}>Inherited</option>
          </select>
        </label>
        <p class="muted">
          {wanted !== undefined && costText(wanted.policy)} Existing files stay as they are; <code>rfs ec</code>{' '}
          converts them.
        </p>
      </InlineSaveForm>
    </CollapsibleSection>
  );
}

function costText({ numDataUnits: data, numParityUnits: parity }: PolicyInfo['policy']): string {
  const factor = Number(((data + parity) / data).toFixed(2));
  return `Uses ${factor} times the file size, needs ${data + parity} datanodes, and tolerates the loss of ${parity}.`;
}
