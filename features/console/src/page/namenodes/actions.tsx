import { actingUserName, getJson, type NamenodeStatus, superuserRequiredReason } from '../api/index.js';
import {
  CollapsibleSection,
  ConfirmChangeDialog,
  CopyableCommand,
  PermissionGatedButton,
  showDialog,
  showNotification,
  useRequest,
} from '../shared/index.js';

/** The URL of the Namenodes page at another namenode, for the same user. */
export function namenodesPageUrl(origin: string): string {
  const query = actingUserName.value === '' ? '' : `?${new URLSearchParams({ 'user.name': actingUserName.value })}`;
  return `${origin}/namenodes${query}`;
}

/** The buttons that transfer leadership to a follower, or remove it from the Raft group. */
export function FollowerActions({
  member,
  leader,
}: {
  readonly member: NamenodeStatus;
  readonly leader: NamenodeStatus;
}) {
  return (
    <span class="member-actions">
      {member.state === 'standby' && member.votes && (
        <PermissionGatedButton refusal={superuserRequiredReason()} onClick={() => confirmTransfer(member.name)}>
          Make leader
        </PermissionGatedButton>
      )}
      <PermissionGatedButton refusal={superuserRequiredReason()} onClick={() => confirmRemoval(member, leader)}>
        Remove
      </PermissionGatedButton>
    </span>
  );
}

function confirmTransfer(to: string): void {
  showDialog(
    <ConfirmChangeDialog
      title={`Make ${to} the leader?`}
      action="Transfer leadership"
      path="/leader"
      body={{ to }}
      done={() => showNotification(`${to} is the leader now.`)}
    >
      <p>Clients see no errors. Their requests are delayed briefly.</p>
    </ConfirmChangeDialog>,
  );
}

function confirmRemoval({ name, url }: NamenodeStatus, leader: NamenodeStatus): void {
  const done = () => {
    // The other namenodes refuse requests from the pages of a namenode that has been removed from the group.
    if (url === location.origin && leader.url) location.assign(namenodesPageUrl(leader.url));
    else showNotification(`${name} is no longer a member.`);
  };
  showDialog(
    <ConfirmChangeDialog title={`Remove ${name}?`} action="Remove" path="/members" body={{ remove: name }} done={done}>
      <p>The other members keep all data. Empty the removed member's name directory before you start it again.</p>
    </ConfirmChangeDialog>,
  );
}

/** The instructions for adding a namenode to the Raft group. */
export function AddNamenodeSection() {
  type StepsResponse = { readonly steps: readonly string[]; readonly commands: readonly string[] };
  const { value } = useRequest(() => getJson<StepsResponse>('/members/new'), ['']);
  if (value === undefined) return null;
  return (
    <CollapsibleSection title="Add a namenode">
      <ol class="steps">
        {value.steps.map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ol>
      {value.commands.map((command) => (
        <CopyableCommand key={command} text={command} />
      ))}
    </CollapsibleSection>
  );
}
