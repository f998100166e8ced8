import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  type RfsFederationStatusResponseProto,
  type RfsMemberLoadProto,
  RfsMoveKindProto,
  type RfsMoveProto,
  RfsMoveStateProto,
  type RfsNameserviceLoadProto,
  type RfsNameserviceProto,
} from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';
import type { FederationView } from '../../../federation/index.js';
import { callServiceAsHttpUser, callVoidServiceMethod } from '../calls.js';
import { type ApiRoute, defineGetRoute, definePostRoute } from '../route.js';
import { adminActionResponseSchema } from '../schemas/admin.js';
import {
  applyControllerAdviceRequestSchema,
  cancelMoveRequestSchema,
  type FederationStatusJson,
  federationStatusSchema,
  owningNameservicesSchema,
  subtreeMoveRequestSchema,
} from '../schemas/federation.js';
import { absolutePathSchema, countSchema } from '../schemas/schema.js';

type Nameservice = FederationStatusJson['nameservices'][number];

const KINDS = { move: RfsMoveKindProto.MOVE, merge: RfsMoveKindProto.MERGE, spread: RfsMoveKindProto.SPREAD } as const;
const STATES = {
  [RfsMoveStateProto.WAITING]: 'waiting',
  [RfsMoveStateProto.RUNNING]: 'running',
  [RfsMoveStateProto.DONE]: 'done',
  [RfsMoveStateProto.CANCELLED]: 'cancelled',
  [RfsMoveStateProto.FAILED]: 'failed',
} as const;

export interface FederationRouteOptions {
  readonly service: ClientService;
  readonly federation: Pick<FederationView, keyof FederationView>;
  readonly scheme: string;
}

/** The routes of `rfs federation`. The service routes the calls to the root group. */
export function federationRoutes({ service, federation: view, scheme }: FederationRouteOptions): readonly ApiRoute[] {
  return [
    defineGetRoute('/federation', {
      summary: 'The nameservices with their load, the mount points, the moves, and the advice of the controller.',
      by: 'here',
      query: {},
      reply: federationStatusSchema,
      run: async (query) => {
        const { root, silentMs } = view.neighbours() ?? {};
        const status =
          silentMs === undefined
            ? await callServiceAsHttpUser(service, 'rfsFederationStatus', {}, query)
            : failure('RetriableException', `The root nameservice ${root} does not respond`);
        if (!isFailure(status)) return federationOf(status, scheme, null);
        const known = view.status(query.caller.superuserByRight);
        return known === undefined ? status : federationOf(known, scheme, status.message);
      },
    }),
    defineGetRoute('/federation/owners', {
      summary: 'The nameservice that has a file, or those that have the entries of a directory.',
      by: 'here',
      query: { path: absolutePathSchema },
      reply: Type.Object({ owners: owningNameservicesSchema }),
      run: async (query) => {
        const { path } = query.query;
        const found = await callServiceAsHttpUser(service, 'getFileInfo', { src: path }, query);
        if (isFailure(found)) return found;
        return found.fs
          ? { owners: view.ownersOf(path) }
          : failure('FileNotFoundException', `File does not exist: ${path}`);
      },
    }),
    definePostRoute('/federation/moves', {
      summary: 'Starts to move a directory to a nameservice, to merge it into its parent, or to spread it.',
      by: 'here',
      body: subtreeMoveRequestSchema,
      reply: Type.Object({ id: countSchema }),
      action: ({ body: { kind } }) => `Requested to ${kind} a directory.`,
      run: (query) => callServiceAsHttpUser(service, 'rfsMove', { ...query.body, kind: KINDS[query.body.kind] }, query),
    }),
    definePostRoute('/federation/cancel', {
      summary: 'Cancels a move. Entries that have already moved stay at the destination.',
      by: 'here',
      body: cancelMoveRequestSchema,
      reply: adminActionResponseSchema,
      action: ({ body: { id } }) => `Cancelled the move ${id}.`,
      run: (query) => callVoidServiceMethod(service, 'rfsCancelMove', query.body, query),
    }),
    definePostRoute('/federation/follow', {
      summary: 'Applies a recommendation of the controller.',
      by: 'here',
      body: applyControllerAdviceRequestSchema,
      reply: adminActionResponseSchema,
      action: () => 'Applied advice of the controller.',
      run: (query) => callVoidServiceMethod(service, 'rfsFollowAdvice', query.body, query),
    }),
  ];
}

function federationOf(
  status: RfsFederationStatusResponseProto,
  scheme: string,
  problem: string | null,
): FederationStatusJson {
  const { hasPaths, mountPoints, controller } = status;
  return {
    problem,
    hasPaths,
    nameservices: status.nameservices.map((each, number) => nameserviceOf(each, controller?.loads[number], scheme)),
    mountPoints,
    moves: status.moves.map((move) => moveOf(move, controller?.loads ?? [])),
    controller:
      controller === undefined
        ? null
        : {
            acts: controller.acts,
            maxCalls: controller.maxCalls,
            maxEntries: controller.maxEntries,
            spares: controller.spares,
            advice: controller.advice.map(({ id, action, reason, canBeFollowed }) => ({
              id,
              action,
              reason,
              canBeFollowed,
            })),
          },
  };
}

function nameserviceOf(
  { name, members, problem }: RfsNameserviceProto,
  load: RfsNameserviceLoadProto | undefined,
  scheme: string,
): Nameservice {
  const facts = problem === undefined && load?.silentMs === undefined ? load?.facts : undefined;
  const urlOf = (member: string): string | null => {
    const found = members.find((each) => each.name === member);
    return found === undefined ? null : `${scheme}://${found.http}`;
  };
  if (load === undefined || facts === undefined) {
    const unknown = members.map(({ name }) => ({
      name,
      role: 'unknown' as const,
      url: urlOf(name),
      deadMs: null,
      cpu: null,
    }));
    return { name, problem: problem ?? null, load: null, members: unknown, subtrees: [] };
  }
  const { changes, files, directories, blocks, missingBlocks, isInSafeMode: safeMode } = facts;
  return {
    name,
    problem: null,
    load: { calls: load.calls, changes, entries: files + directories, blocks, missingBlocks, safeMode },
    members: facts.members.map((member) => ({
      name: member.name,
      role: roleOf(member),
      url: urlOf(member.name),
      deadMs: member.deadMs ?? null,
      cpu: member.cpu ?? null,
    })),
    subtrees: load.subtrees.map(({ path, calls, entries }) => ({ path, calls, entries })),
  };
}

function roleOf({ isLeader, isJournal, isReader, votes }: RfsMemberLoadProto): Nameservice['members'][number]['role'] {
  if (isJournal) return 'journal';
  if (isLeader) return 'leader';
  if (isReader) return 'reader';
  return votes ? 'follower' : 'learner';
}

function moveOf(move: RfsMoveProto, loads: readonly RfsNameserviceLoadProto[]): FederationStatusJson['moves'][number] {
  const { id, path, user, targets, acceptedMs, frozenMs } = move;
  const sources = move.endedMs === undefined && move.kind !== KINDS.spread ? loads : [];
  const left = sources
    .filter(({ name }) => !targets.includes(name))
    .flatMap(({ subtrees }) => subtrees.filter((subtree) => subtree.path === path));
  return {
    id,
    kind: move.kind === KINDS.move ? 'move' : move.kind === KINDS.merge ? 'merge' : 'spread',
    path,
    user,
    targets,
    state: STATES[move.state],
    acceptedMs,
    endedMs: move.endedMs ?? null,
    entries: move.movedEntries + move.copiedEntries,
    expectedEntries: left.length === 0 ? null : left.reduce((sum, { entries }) => sum + entries, move.movedEntries),
    frozenMs,
    problem: move.problem ?? null,
  };
}
