import { Fragment } from 'preact';
import { change, type NextStep, type Overview, type Sentence, superuserOnly } from '../api/index.js';
import { attempt, Button, LevelPicture, momentText, navigate } from '../parts/index.js';

/** How things are, in a sentence that a tired person understands, and the next step as a button. */
export function StateSentence({ state }: Pick<Overview, 'state'>) {
  const [first, ...others] = state.sentences;
  return (
    <section class="state" aria-label="How things are" role="status">
      <LevelPicture level={first?.level ?? state.level} size={28} />
      <h1>{first === undefined ? state.text : textOf(first)}</h1>
      {others.map((sentence) => (
        <Fragment key={sentence.kind}>
          <LevelPicture level={sentence.level} size={18} />
          <p>{textOf(sentence)}</p>
        </Fragment>
      ))}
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

function textOf({ text, sinceMs }: Sentence): string {
  return sinceMs === null ? text : text.replace('{since}', momentText(sinceMs, Date.now()));
}
