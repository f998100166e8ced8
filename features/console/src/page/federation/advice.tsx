import { change, type Federation, type FederationAdvice, superuserOnly } from '../api/index.js';
import { Button, counted, Dialog, showDialog } from '../parts/index.js';

const ACTS: Readonly<Record<string, string>> = {
  never: 'The controller only gives advice.',
  members: 'The controller assigns spares automatically, and only gives advice about directories.',
  always: 'The controller applies its advice automatically.',
};

interface AdviceProps {
  readonly controller: NonNullable<Federation['controller']>;
  readonly changed: () => void;
}

/** The controller's recommendations. */
export function AdviceSection({ controller: { acts, advice, spares }, changed }: AdviceProps) {
  const ask = ({ id, action, reason }: FederationAdvice) =>
    showDialog(
      <Dialog title={action} action="Apply" run={() => change('/federation/follow', { id }).then(changed)}>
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
                <Button refusal={superuserOnly()} aria-label={`Apply: ${each.action}`} onClick={() => ask(each)}>
                  Apply
                </Button>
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
          : `${counted(spares.length, 'spare is available', 'spares are available')}: ${spares.join(', ')}.`}
      </p>
    </section>
  );
}
