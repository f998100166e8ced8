import type { Failure } from '@rfs/base/failure';
import { SafeModeActionProto as SafeModeAction } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import { callVoidServiceMethod } from '../calls.js';
import type { ClusterStateWatcher } from '../overview/cluster-state-watcher.js';
import { formatCapitalizedCount } from '../overview/message-formatting.js';
import { type ApiRoute, defineGetRoute, definePostRoute } from '../route.js';
import {
  adminActionResponseSchema,
  leaderTransferRequestSchema,
  leaderTransferResponseSchema,
  newMemberInstructionsSchema,
  refreshRequestSchema,
  removeMemberRequestSchema,
  safeModeRequestSchema,
} from '../schemas/admin.js';
import type { ClusterOverview } from '../schemas/overview.js';

type Done = (refusal: Failure | undefined) => void;

/** The leader's administrative operations on its Raft group. */
export interface RaftGroupAdmin {
  /**
   * Transfers leadership to a member, or to the one with the newest state if `member` is ''. The target is the leader
   * when `done` is called without a refusal.
   */
  transfer(member: string, done: Done): void;
  remove(member: string, done: Done): void;
}

const NOTHING = {};

/** What namenodes can reload, in addition to the include and exclude files. */
export interface UserMappingRefresher {
  groups(): void;
  proxyUsers(): Promise<Failure | undefined>;
}

export interface AdminRouteOptions {
  readonly service: ClientService;
  readonly groupAdmin: RaftGroupAdmin;
  readonly watcher: ClusterStateWatcher;
  readonly refresh: UserMappingRefresher;
}

/** Administration of the namenodes. */
export function adminRoutes({ service, groupAdmin, watcher, refresh }: AdminRouteOptions): readonly ApiRoute[] {
  return [
    definePostRoute('/safemode', {
      summary: 'Turns safe mode on or off. In safe mode, the file system is read-only.',
      by: 'leader',
      body: safeModeRequestSchema,
      reply: adminActionResponseSchema,
      action: ({ body: { on } }) => `Turned safe mode ${on ? 'on' : 'off'}.`,
      warn: ({ body: { on } }) => (on ? writersStopped(watcher.overview()) : []),
      run: (query) => {
        const action = query.body.on ? SafeModeAction.SAFEMODE_ENTER : SafeModeAction.SAFEMODE_LEAVE;
        return callVoidServiceMethod(service, 'setSafeMode', { action, checked: false }, query);
      },
    }),
    definePostRoute('/refresh', {
      summary: 'Refreshes the hosts files, the user-to-group mappings or the proxy users on all namenodes.',
      by: 'everyone',
      body: refreshRequestSchema,
      reply: adminActionResponseSchema,
      action: ({ body: { what } }) => `Refreshed the ${what.replace('-', ' ')}.`,
      run: async (query) => {
        const { what } = query.body;
        if (what === 'hosts') return callVoidServiceMethod(service, 'refreshNodes', NOTHING, query);
        if (what === 'proxy-users') return (await refresh.proxyUsers()) ?? NOTHING;
        refresh.groups();
        return NOTHING;
      },
    }),
    definePostRoute('/leader', {
      summary: 'Transfers leadership to another namenode, transparently to clients.',
      by: 'leader',
      body: leaderTransferRequestSchema,
      reply: leaderTransferResponseSchema,
      action: () => 'Transferred leadership.',
      warn: () => [],
      run: async ({ body: { to } }) => {
        const refusal = await completionOf((done) => groupAdmin.transfer(to ?? '', done));
        return refusal ?? { leader: watcher.overview().leader ?? '' };
      },
    }),
    definePostRoute('/members', {
      summary: 'Removes a namenode or journal node from the group, by its name or id.',
      by: 'leader',
      body: removeMemberRequestSchema,
      reply: adminActionResponseSchema,
      action: ({ body: { remove } }) => `Removed the member ${remove}.`,
      warn: ({ body: { remove } }) => fewerVoters(watcher.overview(), remove),
      run: async ({ body: { remove } }) => (await completionOf((done) => groupAdmin.remove(remove, done))) ?? NOTHING,
    }),
    defineGetRoute('/members/new', {
      summary: 'Explains how to add another namenode.',
      by: 'here',
      query: {},
      reply: newMemberInstructionsSchema,
      run: () => NEW_MEMBER,
    }),
  ];
}

function writersStopped({ counts: { writers } }: ClusterOverview): string[] {
  if (writers === 0) return [];
  return [
    `${formatCapitalizedCount(writers, 'client is', 'clients are')} writing files now, and will be unable to continue.`,
  ];
}

/** Warnings about the fault tolerance that the group loses when a voter is removed. */
function fewerVoters({ namenodes }: ClusterOverview, remove: string): string[] {
  const staying = namenodes.filter(({ id, name }) => name !== remove && String(id) !== remove);
  const voters = staying.filter(({ votes }) => votes).length;
  if (staying.length === namenodes.length || voters > 2) return [];
  const last =
    'Only one namenode would remain. The cluster would be unavailable while it is down, and the namespace would have no other copy.';
  return [
    voters === 1 ? last : 'Only two voting members would remain. Writes would be blocked while either of them is down.',
  ];
}

const NEW_MEMBER = {
  steps: [
    'Copy the configuration of an existing namenode to the new machine, and add a name for the new namenode to it.',
    "Copy the cluster secret into the new namenode's empty name directory.",
    'Start the new namenode. It joins the group automatically, and becomes a voter once it has caught up.',
  ],
  commands: ['scp OLD:/data/name/cluster-secret /data/name/', 'rfs namenode --id NEW'],
};

function completionOf(start: (done: Done) => void): Promise<Failure | undefined> {
  return new Promise((resolve) => start(resolve));
}
