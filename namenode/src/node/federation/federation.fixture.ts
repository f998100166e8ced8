import assert from 'node:assert/strict';
import { ByteReader, ByteWriter, type Codec } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import type { CallContext, ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import {
  type ControllerRpcDeps,
  type FederationCoordinator,
  type FederationLinks,
  federationProtocol,
} from '../../federation/index.js';
import { type Move, MoveKind, MoveState, type NameserviceMember } from '../../generated/mounts.js';
import { CURRENT_RELEASE_LOG_VERSIONS, type FederationState } from '../../namespace/index.js';
import type { Task } from '../../runtime/index.js';
import { TEST_SERVICE_CONFIG, type TestCallResponse, TestGroupNamenode, TestNamenodeGroup } from '../group.fixture.js';

/** Nameservices ns1, ns2 ... of three namenodes each. A message between two of them takes a millisecond of virtual time. */
export class TestFederation {
  readonly clock = new VirtualClock();
  readonly groups: TestNamenodeGroup[] = [];
  /** The nameservices that no message reaches. */
  readonly down = new Set<TestNamenodeGroup>();
  /** Called before a message is delivered. If it returns false, the response is lost. */
  onMessage: (method: string, target: TestNamenodeGroup) => boolean | undefined = () => true;
  private readonly random = seededRandom(1);
  private readonly config: typeof TEST_SERVICE_CONFIG;
  private lastCall = 0;
  private readonly control: ControllerRpcDeps | undefined;

  /** Without `control` there is no controller. */
  constructor(count: number, config = TEST_SERVICE_CONFIG, control?: (clock: Clock) => ControllerRpcDeps) {
    this.config = config;
    this.control = control?.(this.clock);
    this.start();
    while (this.groups.length < count) this.add();
  }

  get root(): TestNamenodeGroup {
    return this.groups[0] as TestNamenodeGroup;
  }

  get table(): FederationState {
    return (this.root.leader as TestGroupNamenode).machine.federation as FederationState;
  }

  add(): void {
    const contact = this.start().node(1).services.federation.participant.members.at(-1) as NameserviceMember;
    assert.equal(
      this.coordinate((coordinator) => coordinator.add(contact, 'root')),
      `ns${this.groups.length}`,
    );
  }

  /** Runs work of the coordinator to its end. */
  coordinate<T>(work: (coordinator: FederationCoordinator) => Task<T>): T | Failure {
    const results: (T | Failure)[] = [];
    (this.root.leader as TestGroupNamenode).services.federation.asCoordinator(work, (result) => results.push(result));
    this.until(() => results.length > 0);
    return results[0] as T | Failure;
  }

  /** Asks for a move, and returns its id or the refusal. */
  request(path: string, what: 'merge' | 'spread' | `ns${number}`): number | Failure {
    const kind = what === 'merge' ? MoveKind.MERGE : MoveKind.SPREAD;
    const request = what.startsWith('ns') ? { kind: MoveKind.MOVE, nameservice: what } : { kind };
    return this.coordinate((coordinator) => coordinator.move({ ...request, path, user: 'root' }));
  }

  /** The same, and waits for its end. */
  move(path: string, what: 'merge' | 'spread' | `ns${number}`): Move {
    const id = this.request(path, what);
    assert.ok(!isFailure(id), (id as Failure).message);
    const find = (): Move => this.table.table.moves.find((move) => move.id === id) as Move;
    this.until(() => find().state !== MoveState.PENDING);
    return find();
  }

  /** A call at any namenode, by the superuser unless the context says otherwise. Waits for the response. */
  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    context: Partial<CallContext> = {},
    at?: TestNamenodeGroup,
  ): TestCallResponse<ResponseOf<M>> {
    const group = at ?? (this.groups[this.random.below(this.groups.length)] as TestNamenodeGroup);
    const response = group
      .node(1 + this.random.below(3))
      .call(method, request, { user: 'root', callId: ++this.lastCall, ...context });
    this.until(() => response.response !== undefined || response.refusal !== undefined);
    return response;
  }

  /** Waits until nothing is moved, prepared or left over in any group. */
  settle(): void {
    this.until(() =>
      this.groups.every((group) => {
        const { federation, needsPurge } = group.node(1).machine;
        const { epoch, participation: part, table } = federation as FederationState;
        const isIdle = part.prepared === undefined && part.imports.length === 0 && !needsPurge;
        return isIdle && epoch === this.table.epoch && table.moves.every(({ state }) => state !== MoveState.PENDING);
      }),
    );
  }

  until(isDone: () => boolean): void {
    for (let waitedMs = 0; !isDone(); waitedMs++) {
      if (waitedMs > 60_000) assert.fail(`it does not end: ${this.describe()}`);
      this.clock.advance(1);
    }
  }

  private describe(): string {
    const { migrator, groups } = this.root.leader?.services.federation.coordinator ?? {};
    const parts = this.groups.map((group) => group.node(1).machine.federation?.participation);
    return JSON.stringify([migrator?.progress?.problem, groups?.states.map(({ problem }) => problem), parts]);
  }

  private start(): TestNamenodeGroup {
    const nameservice = {
      name: `ns${this.groups.length + 1}`,
      clock: this.clock,
      links: this.links,
      control: this.control,
    };
    const group = new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, true, undefined, this.config, nameservice);
    this.groups.push(group);
    return group;
  }

  private readonly links: FederationLinks = {
    call: ({ rpc }, method, request, done) => {
      const node = this.groups.flatMap(({ nodes }) => nodes).find(({ member }) => member.rpc === rpc);
      const codecs = federationProtocol.methods[method];
      const sent = copyOf(codecs.request as Codec<unknown>, request);
      this.clock.setTimer(1, () => {
        if (node === undefined || this.down.has(node.cluster)) return done(failure('ConnectException', 'it is down'));
        const isLost = this.onMessage(method, node.cluster) === false;
        const respond = (result: never): void =>
          void this.clock.setTimer(1, () => done(isLost ? failure('EOFException', 'lost') : result));
        node.services.federation.participant.call(method, sent as never, {
          reply: (response) => respond(copyOf(codecs.response as Codec<unknown>, response) as never),
          fail: (refusal) => respond(refusal as never),
        });
      });
    },
    close: () => undefined,
  };
}

/** Starts the namenodes of a group again with only the first entries of its log. */
export function restartWithTruncatedLog(group: TestNamenodeGroup, logLength: number): void {
  group.loseLeader();
  group.log.length = logLength;
  for (const at of group.nodes.keys())
    group.nodes[at] = new TestGroupNamenode(group, at + 1, false, CURRENT_RELEASE_LOG_VERSIONS);
  group.elect(group.node(1));
  group.commit();
}

function copyOf<Message>(codec: Codec<Message>, message: Message): Message {
  const writer = new ByteWriter(256);
  codec.encode(writer, message);
  return codec.decode(new ByteReader(writer.written()), writer.offset);
}
