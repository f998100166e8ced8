import { getJson, type Namenode, superuserOnly, user } from '../api/index.js';
import { Button, ChangeDialog, Command, notify, Section, showDialog, useAnswer } from '../parts/index.js';

/** The URL of the Namenodes page at another namenode, for the same user. */
export function namenodesPageUrl(origin: string): string {
  const query = user.value === '' ? '' : `?${new URLSearchParams({ 'user.name': user.value })}`;
  return `${origin}/namenodes${query}`;
}

/** The buttons that transfer leadership to a follower, or remove it from the Raft group. */
export function FollowerActions({ member, leader }: { readonly member: Namenode; readonly leader: Namenode }) {
  return (
    <span class="member-actions">
      {member.state === 'standby' && member.votes && (
        <Button refusal={superuserOnly()} onClick={() => confirmTransfer(member.name)}>
          Make leader
        </Button>
      )}
      <Button refusal={superuserOnly()} onClick={() => confirmRemoval(member, leader)}>
        Remove
      </Button>
    </span>
  );
}

function confirmTransfer(to: string): void {
  showDialog(
    <ChangeDialog
      title={`Make ${to} the leader?`}
      action="Transfer leadership"
      path="/leader"
      body={{ to }}
      done={() => notify(`${to} is the leader now.`)}
    >
      <p>Clients see no errors. Their requests are delayed briefly.</p>
    </ChangeDialog>,
  );
}

function confirmRemoval({ name, url }: Namenode, leader: Namenode): void {
  const done = () => {
    // The other namenodes refuse requests from the pages of a namenode that has been removed from the group.
    if (url === location.origin && leader.url) location.assign(namenodesPageUrl(leader.url));
    else notify(`${name} is no longer a member.`);
  };
  showDialog(
    <ChangeDialog title={`Remove ${name}?`} action="Remove" path="/members" body={{ remove: name }} done={done}>
      <p>The other members keep all data. Empty the removed member's name directory before you start it again.</p>
    </ChangeDialog>,
  );
}

/** The instructions for adding a namenode to the Raft group. */
export function AddNamenodeSection() {
  type Answer = { readonly steps: readonly string[]; readonly commands: readonly string[] };
  const { value } = useAnswer(() => getJson<Answer>('/members/new'), ['']);
  if (value === undefined) return null;
  return (
    <Section title="Add a namenode">
      <ol class="steps">
        {value.steps.map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ol>
      {value.commands.map((command) => (
        <Command key={command} text={command} />
      ))}
    </Section>
  );
}
