import { Shield } from 'lucide-preact';
import { Fragment } from 'preact';
import { change, type NextStep, type Overview, superuserOnly } from '../api/index.js';
import { attempt, Button, LevelPicture, NextStepText, navigate, sentenceText } from '../parts/index.js';

/** One cluster condition as a plain sentence, with a button for the recommended action. */
export function StateSentence({
  state,
  tolerance,
}: Pick<Overview, 'state'> & { readonly tolerance: string | undefined }) {
  const [first, ...others] = state.sentences;
  const advice = state.sentences.find((sentence) => sentence.advice !== null)?.advice;
  return (
    <section class="state" aria-label="Cluster status" role="status">
      <LevelPicture level={first?.level ?? state.level} size={28} />
      <h1>{first === undefined ? state.text : sentenceText(first)}</h1>
      {others.map((sentence) => (
        <Fragment key={sentence.kind}>
          <LevelPicture level={sentence.level} size={18} />
          <p>{sentenceText(sentence)}</p>
        </Fragment>
      ))}
      {tolerance !== undefined && (
        <>
          <Shield size={18} aria-hidden="true" />
          <p>{tolerance}</p>
        </>
      )}
      {advice && <NextStepText advice={advice} />}
      {state.next !== null && <NextButton next={state.next} />}
    </section>
  );
}

function NextButton({ next }: { readonly next: NextStep }) {
  const { page, request } = next;
  const run = () => {
    if (page !== null) navigate(`/${page}`);
    if (request !== null) attempt(() => change(request.path.replace('/api/v1', ''), request.body));
  };
  return (
    <Button class="primary" refusal={request === null ? undefined : superuserOnly()} onClick={run}>
      {next.text}
    </Button>
  );
}
