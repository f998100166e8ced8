import { getJson, isFederated, type Namenode, overview, superuserOnly, user } from '../api/index.js';
import { Button, ChangeDialog, Command, MemberList, notify, Section, showDialog, useAnswer } from '../parts/index.js';

interface MembersProps {
  readonly members: readonly Namenode[];
  readonly leader: string | null;
}

/** The leader and members of the Raft group, with controls to change both. */
export function Members({ members, leader }: MembersProps) {
  const buttons = (member: Namenode) => (
    <>
      {member.role === 'namenode' && member.name !== leader && member.state !== 'unreachable' && (
        <Button refusal={superuserOnly()} onClick={() => askHandOver(member.name)}>
          Make it the leader
        </Button>
      )}
      {members.length > 1 && member.name !== leader && (
        <Button
          refusal={superuserOnly()}
          onClick={() =>
            askRemove(
              member,
              members.find(({ name }) => name === leader),
            )
          }
        >
          Remove
        </Button>
      )}
    </>
  );
  return (
    <section aria-labelledby="members-title">
      <h2 id="members-title">Namenodes{isFederated.value && ` of ${overview.value?.nameservice}`}</h2>
      <MemberList members={members} leader={leader} actions={buttons} />
      <NewMember />
    </section>
  );
}

function askHandOver(to: string): void {
  showDialog(
    <ChangeDialog
      title={`Make ${to} the leader?`}
      action="Hand over"
      path="/leader"
      body={{ to }}
      done={() => notify(`${to} is the leader now.`)}
    >
      <p>Clients see no errors. Their requests are delayed briefly.</p>
    </ChangeDialog>,
  );
}

function askRemove({ name, url }: Namenode, leader: Namenode | undefined): void {
  const done = () => {
    // The other namenodes refuse requests from the pages of a namenode that has been removed from the group.
    if (url === location.origin && leader?.url)
      location.assign(`${leader.url}/admin?${new URLSearchParams({ 'user.name': user.value })}`);
    else notify(`${name} is no longer a member.`);
  };
  showDialog(
    <ChangeDialog title={`Remove ${name}?`} action="Remove" path="/members" body={{ remove: name }} done={done}>
      <p>The other members keep all data. Empty the removed member's name directory before you start it again.</p>
    </ChangeDialog>,
  );
}

function NewMember() {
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
