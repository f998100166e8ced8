import { Shield } from 'lucide-preact';
import { Fragment } from 'preact';
import { type ClusterOverview, postJson, type RecommendedAction, superuserRequiredReason } from '../api/index.js';
import {
  formatStatusMessage,
  navigate,
  PermissionGatedButton,
  RemediationAdviceView,
  runAndNotifyOnError,
  SeverityIcon,
} from '../shared/index.js';

/** One cluster condition as a plain sentence, with a button for the recommended action. */
export function ClusterStatusBanner({
  state,
  tolerance,
}: Pick<ClusterOverview, 'state'> & { readonly tolerance: string | undefined }) {
  const [first, ...others] = state.sentences;
  const advice = state.sentences.find((sentence) => sentence.advice !== null)?.advice;
  return (
    <section class="state" aria-label="Cluster status" role="status">
      <SeverityIcon level={first?.level ?? state.level} size={28} />
      <h1>{first === undefined ? state.text : formatStatusMessage(first)}</h1>
      {others.map((sentence) => (
        <Fragment key={sentence.kind}>
          <SeverityIcon level={sentence.level} size={18} />
          <p>{formatStatusMessage(sentence)}</p>
        </Fragment>
      ))}
      {tolerance !== undefined && (
        <>
          <Shield size={18} aria-hidden="true" />
          <p>{tolerance}</p>
        </>
      )}
      {advice && <RemediationAdviceView advice={advice} />}
      {state.next !== null && <NextButton next={state.next} />}
    </section>
  );
}

function NextButton({ next }: { readonly next: RecommendedAction }) {
  const { page, request } = next;
  const run = () => {
    if (page !== null) navigate(`/${page}`);
    if (request !== null) runAndNotifyOnError(() => postJson(request.path.replace('/api/v1', ''), request.body));
  };
  return (
    <PermissionGatedButton
      class="primary"
      refusal={request === null ? undefined : superuserRequiredReason()}
      onClick={run}
    >
      {next.text}
    </PermissionGatedButton>
  );
}
