import type { Failure } from '@rfs/base/failure';
import { SafeModeActionProto as SafeModeAction } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import { call } from '../calls.js';
import {
  done,
  leaderReply,
  leaderRequest,
  memberRequest,
  newMember,
  refreshRequest,
  safeModeRequest,
} from '../contract/admin.js';
import type { Overview } from '../contract/overview.js';
import type { Watcher } from '../overview/watcher.js';
import { countedFirst } from '../overview/words.js';
import { get, post, type Route } from '../route.js';

type Done = (refusal: Failure | undefined) => void;

/** What the leader can do with its group. */
export interface GroupAdmin {
  /**
   * Transfers leadership to a member, or to the one with the newest state if `member` is ''. It leads when `done` is
   * called without a refusal.
   */
  transfer(member: string, done: Done): void;
  remove(member: string, done: Done): void;
}

const NOTHING = {};

/** What namenodes can be told to read again, in addition to the lists of hosts. */
export interface Refreshing {
  groups(): void;
  proxyUsers(): Promise<Failure | undefined>;
}

export interface AdminOptions {
  readonly service: ClientService;
  readonly orders: GroupAdmin;
  readonly watcher: Watcher;
  readonly refresh: Refreshing;
}

/** Administration of the namenodes. */
export function adminRoutes({ service, orders, watcher, refresh }: AdminOptions): readonly Route[] {
  return [
    post('/safemode', {
      summary: 'Turns safe mode on or off. Nothing can be changed while it is on.',
      by: 'leader',
      body: safeModeRequest,
      reply: done,
      action: ({ body: { on } }) => `Turned safe mode ${on ? 'on' : 'off'}.`,
      warn: ({ body: { on } }) => (on ? writersStopped(watcher.overview()) : []),
      run: (question) => {
        const action = question.body.on ? SafeModeAction.SAFEMODE_ENTER : SafeModeAction.SAFEMODE_LEAVE;
        return call(service, 'setSafeMode', { action, checked: false }, question);
      },
    }),
    post('/refresh', {
      summary: 'Makes all namenodes read something again: the lists of hosts, the groups of users, or the proxy users.',
      by: 'everyone',
      body: refreshRequest,
      reply: done,
      action: ({ body: { what } }) => `Had the ${what.replace('-', ' ')} read again.`,
      run: async (question) => {
        const { what } = question.body;
        if (what === 'hosts') return call(service, 'refreshNodes', NOTHING, question);
        if (what === 'proxy-users') return (await refresh.proxyUsers()) ?? NOTHING;
        refresh.groups();
        return NOTHING;
      },
    }),
    post('/leader', {
      summary: 'Makes another namenode the active one. Clients do not notice it.',
      by: 'leader',
      body: leaderRequest,
      reply: leaderReply,
      action: () => 'Handed the leadership over.',
      warn: () => [],
      run: async ({ body: { to } }) => {
        const refusal = await ordered((done) => orders.transfer(to ?? '', done));
        return refusal ?? { leader: watcher.overview().leader ?? '' };
      },
    }),
    post('/members', {
      summary: 'Removes a namenode or journal node from the group, by its name or id.',
      by: 'leader',
      body: memberRequest,
      reply: done,
      action: ({ body: { remove } }) => `Removed the member ${remove}.`,
      warn: ({ body: { remove } }) => fewerVoters(watcher.overview(), remove),
      run: async ({ body: { remove } }) => (await ordered((done) => orders.remove(remove, done))) ?? NOTHING,
    }),
    get('/members/new', {
      summary: 'Explains how to add another namenode.',
      by: 'here',
      query: {},
      reply: newMember,
      run: () => NEW_MEMBER,
    }),
  ];
}

function writersStopped({ counts: { writers } }: Overview): string[] {
  if (writers === 0) return [];
  return [`${countedFirst(writers, 'client is', 'clients are')} writing files now, and cannot go on.`];
}

/** What the group loses when a voting member is removed. */
function fewerVoters({ namenodes }: Overview, remove: string): string[] {
  const staying = namenodes.filter(({ id, name }) => name !== remove && String(id) !== remove);
  const voters = staying.filter(({ votes }) => votes).length;
  if (staying.length === namenodes.length || voters > 2) return [];
  const last = 'Only one namenode would remain. Nothing works while it is down, and its data has no other copy.';
  return [
    voters === 1 ? last : 'Only two voting members would remain. Nothing could be changed while one of them is down.',
  ];
}

const NEW_MEMBER = {
  steps: [
    'Copy the configuration of the others to the new machine, and add a name for the new namenode to it.',
    'Copy the secret of the cluster into its empty name directory.',
    'Start it. It joins the group by itself, and may vote once it has caught up.',
  ],
  commands: ['scp OLD:/data/name/cluster-secret /data/name/', 'rfs namenode --id NEW'],
};

function ordered(order: (done: Done) => void): Promise<Failure | undefined> {
  return new Promise((resolve) => order(resolve));
}
