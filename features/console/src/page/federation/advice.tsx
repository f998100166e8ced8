import { type FederationAdvice, type FederationStatus, postJson, superuserRequiredReason } from '../api/index.js';
import { Dialog, formatCountWithNoun, PermissionGatedButton, showDialog } from '../shared/index.js';

const ACTS: Readonly<Record<string, string>> = {
  never: 'The controller only gives advice.',
  members: 'The controller assigns spares automatically, and only gives advice about directories.',
  always: 'The controller applies its advice automatically.',
};

interface AdviceProps {
  readonly controller: NonNullable<FederationStatus['controller']>;
  readonly changed: () => void;
}

/** The controller's recommendations. */
export function FederationAdviceSection({ controller: { acts, advice, spares }, changed }: AdviceProps) {
  const openConfirmation = ({ id, action, reason }: FederationAdvice) =>
    showDialog(
      <Dialog title={action} action="Apply" run={() => postJson('/federation/follow', { id }).then(changed)}>
        <p>{reason}</p>
      </Dialog>,
    );
  return (
    <section aria-labelledby="advice-title">
      <h2 id="advice-title">Advice</h2>
      {advice.length > 0 && (
        <ul class="federation-advice">
          {advice.map((each) => (
            <li key={each.id}>
              <p>
                <strong>{each.action}</strong> {each.reason}
              </p>
              {each.canBeFollowed && (
                <PermissionGatedButton
                  refusal={superuserRequiredReason()}
                  aria-label={`Apply: ${each.action}`}
                  onClick={() => openConfirmation(each)}
                >
                  Apply
                </PermissionGatedButton>
              )}
            </li>
          ))}
        </ul>
      )}
      <p class="muted">
        {advice.length === 0 && 'There is no advice at present. '}
        {ACTS[acts]}{' '}
        {spares.length === 0
          ? 'No spare is available.'
          : `${formatCountWithNoun(spares.length, 'spare is available', 'spares are available')}: ${spares.join(', ')}.`}
      </p>
    </section>
  );
}
