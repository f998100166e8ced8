import type { Random, Timer } from '@rfs/base/env';
import { type ClientMethod, NO_STATE_ID } from '@rfs/protocol/service';
import { callIdOf, callSerialOf } from '../model/commands.js';
import { REFUSED_OUTCOME } from '../model/model-blocks.js';
import { simulateRpcCall } from '../storage/rpc.js';
import { assertInvariant } from '../world/invariant.js';
import { SimProcess } from '../world/process.js';
import type { SimClientCall, SimClientReply, SimWorld } from '../world/types.js';
import { formatCallResponse, isMutatingMethod, needsRetryCache, SIM_SUPERUSER, userOfSimClient } from './calls.js';
import {
  appendFileJob,
  publishFileJob,
  readFileInSnapshotJob,
  readFileJob,
  truncateFileJob,
  writeAndConcatFilesJob,
  writeFileJob,
} from './file-jobs.js';
import type { ClientJobStep, SimClientJob } from './steps.js';
import { exerciseS3KeyLifecycle, exerciseTokenLifecycle } from './token-jobs.js';
import { drawClientOperation, drawReplication, SIM_WORKLOAD_PATHS, type SimClientOperation } from './workload.js';

const RETRY_MS = 150;
const LOGIN_TIMEOUT_MS = 2500;
/** For this long, all clients prefer the same path. */
const HOT_MS = 20_000;
/** One in this many answered changes is sent again, as if its answer had been lost. */
const REPEAT_ONE_IN = 8;
/** One in this many changes has the same call id as the change before it. */
const COLLIDES_ONE_IN = 40;
/** A change that is held up in the network arrives after up to this many later calls. */
const LATE_CALLS = 4;
/** One in this many new files may overwrite an existing file. */
const OVERWRITE_ONE_IN = 3;

/** The call that the client is waiting for. */
export interface PendingClientCall {
  readonly method: ClientMethod;
  readonly request: unknown;
  readonly user: string;
  readonly serial: number;
  /** A coordinated read: the state must be at least as new as what this client has seen. */
  readonly coordinated: boolean;
  /** The path of a read whose result is compared with the log. */
  readonly path: string | undefined;
  /**
   * When the call began: the index that every linearizable operation must see, and the newest one this client has seen.
   */
  readonly linear: number;
  readonly session: number;
  /** For a call that is repeated on purpose: the first answer, as text and in the form that the job gets. */
  readonly first: { readonly text: string; readonly response: unknown } | undefined;
}

/**
 * A client that does one thing after another. Like Hadoop’s client, it asks one member after the other until it gets an
 * answer.
 */
export class SimClient {
  readonly number: number;
  holder: string;
  readonly world: SimWorld;
  readonly random: Random;
  readonly process: SimProcess;
  readonly endpoint: number;
  private job: SimClientJob | undefined;
  private open: PendingClientCall | undefined;
  private attempts = 0;
  /** How often the present call was sent. */
  private sent = 0;
  private timeout: Timer | undefined;
  private calls = 0;
  /** The method of the last call, and the last call id that two calls had. */
  private lastMethod: ClientMethod | undefined;
  private collided = 0;
  private server = 0;
  /** A first attempt that is held up, and the number of the call before which it arrives. */
  private heldUp:
    | { readonly clientCall: SimClientCall; readonly server: number; readonly untilCall: number }
    | undefined;
  /** The newest index whose effect the client has seen, and the newest state id that it was told. */
  private session = 0;
  private stateId = 0;
  changes = 0;
  reads = 0;

  constructor(world: SimWorld, number: number, endpoint: number) {
    this.world = world;
    this.number = number;
    this.endpoint = endpoint;
    this.random = world.random.fork(`client ${number}`);
    this.holder = `client-${number}`;
    this.process = new SimProcess(world.scheduler, { rate: 1, wallMs: 0 }, (work) => work());
    this.server = this.random.below(world.everyMember.length);
    this.rest();
  }

  /** Returns true while the client is busy. */
  get waits(): boolean {
    return this.job !== undefined;
  }

  die(): void {
    this.holder = `client-${this.number}.${this.calls}`;
  }

  receive(reply: SimClientReply): void {
    const { open } = this;
    if (open === undefined || reply.attempt !== this.attempts) return;
    this.timeout?.cancel();
    if (reply.response === undefined) {
      this.attempts++;
      this.retryAfter(RETRY_MS);
      return;
    }
    this.open = undefined;
    const { method, first } = open;
    const text = formatCallResponse(method, reply.response);
    this.check(open, reply);
    this.stateId = Math.max(this.stateId, reply.stateId);
    if (isMutatingMethod(method) && first === undefined && this.random.below(REPEAT_ONE_IN) === 0) {
      this.moveOn();
      this.repeat({ ...open, first: { text, response: reply.response } });
      return;
    }
    const { history } = this.world;
    const wasRepeated = isMutatingMethod(method) && this.sent > 1;
    if (wasRepeated) history.repeatsOver(this.number, open.serial, text);
    this.resume(first === undefined ? reply.response : first.response);
  }

  /** Sends a call again that was answered. */
  protected repeat(open: PendingClientCall): void {
    this.begin(open);
  }

  protected check(
    { method, serial, coordinated, path, linear, session, first }: PendingClientCall,
    { response, stateId }: SimClientReply,
  ): void {
    const text = formatCallResponse(method, response);
    const { history } = this.world;
    const { number } = this;
    this.world.scheduler.note(number, stateId);
    if (isMutatingMethod(method)) {
      this.changes++;
      // The change was refused before it reached the log.
      if (text.startsWith(REFUSED_OUTCOME) && !history.knows(number, serial, linear)) return;
      if (first === undefined) this.see(history.changeAnswered(number, serial, text, linear));
      else if (needsRetryCache(method, first.text)) history.repeatAnswered(number, callIdOf(serial), first.text, text);
      return;
    }
    this.reads++;
    if (coordinated) {
      assertInvariant(
        stateId >= this.stateId,
        'state id',
        () => `client ${number} is told ${stateId} after ${this.stateId}`,
      );
      this.see(history.coordinatedRead(path!, text, session, stateId));
      return;
    }
    // The state id must be at least as new as the state that was read.
    assertInvariant(
      stateId >= linear,
      'linearizability',
      () => `client ${number} reads at ${stateId}, begun after ${linear}`,
    );
    if (path === undefined) {
      this.see(linear);
      return;
    }
    const at = history.linearRead(path, text, linear);
    assertInvariant(
      stateId >= at,
      'state id',
      () => `client ${number} reads what came with ${at} and is told ${stateId}`,
    );
    this.see(at);
  }

  private see(index: number): void {
    this.session = Math.max(this.session, index);
  }

  private rest(): void {
    const { world, random } = this;
    const pause = 1 + random.below(2 * world.plan.thinkMs) + Math.max(0, world.quietMs - world.scheduler.nowMs);
    world.scheduler.after(pause, () => {
      if (world.isEnding) return;
      if (random.below(4) === 0) this.moveOn();
      const hot = SIM_WORKLOAD_PATHS[Math.floor(world.scheduler.nowMs / HOT_MS) % SIM_WORKLOAD_PATHS.length]!;
      const operation = drawClientOperation(random, this.holder, hot, world.files, world.plan);
      this.job = this.jobFor(operation);
      this.resume(undefined);
    });
  }

  protected jobFor(operation: SimClientOperation): SimClientJob {
    switch (operation.type) {
      case 'write': {
        const overwrites = this.random.below(OVERWRITE_ONE_IN) === 0;
        return writeFileJob(this, operation.path, drawReplication(this.random, this.world.bounds), overwrites);
      }
      case 'publish':
        return publishFileJob(this, operation.path, drawReplication(this.random, this.world.bounds));
      case 'join':
        return writeAndConcatFilesJob(this, operation.path, drawReplication(this.random, this.world.bounds));
      case 'append':
        return appendFileJob(this, operation.path);
      case 'truncate':
        return truncateFileJob(this, operation.path);
      case 'read':
        return readFileJob(this, operation.path);
      case 'look back':
        return readFileInSnapshotJob(this, operation.path);
      case 'call':
        return singleStepJob({ type: 'ask', ...operation.call });
      case 'status':
        return singleStepJob({ type: 'status', path: operation.path, coordinated: operation.coordinated });
      case 'token':
        return exerciseTokenLifecycle();
      case 's3Key':
        return exerciseS3KeyLifecycle();
      case 'sync':
        return singleStepJob({ type: 'ask', method: 'msync', request: {} });
    }
  }

  /** Continues the job with the result of its last step. */
  private resume(result: unknown): void {
    const { done, value: step } = this.job!.next(result);
    if (done === true) {
      this.job = undefined;
      this.rest();
    } else this.take(step as ClientJobStep);
  }

  private take(step: ClientJobStep): void {
    if (step.type === 'ask') this.call(userOfSimClient(this.number), step.method, step.request, false, undefined);
    else if (step.type === 'status')
      this.call(SIM_SUPERUSER, 'getFileInfo', { src: step.path }, step.coordinated, step.path);
    else if (step.type === 'pause') this.world.scheduler.after(step.ms, () => this.resume(undefined));
    else this.logIn(step.identifier);
  }

  private logIn(identifier: Uint8Array): void {
    this.moveOn();
    const member = this.world.everyMember[this.server]!;
    const verify = (back: (result: unknown) => void): void => {
      const { running } = member;
      running?.process.receive(this.endpoint, () => running.server?.services.tokens.verify(identifier, back));
    };
    simulateRpcCall(this.world, this, member.endpoint, LOGIN_TIMEOUT_MS, verify, (result) => this.resume(result));
  }

  private call(
    user: string,
    method: ClientMethod,
    request: unknown,
    coordinated: boolean,
    path: string | undefined,
  ): void {
    const linear = this.world.history.linearFloor;
    const { session } = this;
    // Some clients use a call id twice. HDFS’s own clients did that when their counter started again.
    const collides = isMutatingMethod(method) && this.random.below(COLLIDES_ONE_IN) === 0 && this.mayCollide(method);
    if (collides) this.collided = this.calls;
    else this.calls++;
    this.lastMethod = method;
    this.sent = 0;
    this.begin({
      method,
      request,
      user,
      serial: callSerialOf(this.calls, collides),
      coordinated,
      path,
      linear,
      session,
      first: undefined,
    });
  }

  /** Only two calls of different methods may have the same call id, and only two. */
  private mayCollide(method: ClientMethod): boolean {
    const last = this.lastMethod;
    return last !== undefined && last !== method && isMutatingMethod(last) && this.collided !== this.calls;
  }

  private begin(open: PendingClientCall): void {
    this.open = open;
    this.try();
  }

  private try(): void {
    const { open } = this;
    if (open === undefined) return;
    const attempt = ++this.attempts;
    const retryCount = this.sent++;
    const { method, request, user, serial, coordinated } = open;
    const stateId = coordinated ? this.stateId : NO_STATE_ID;
    const clientCall: SimClientCall = {
      client: this.number,
      user,
      attempt,
      retryCount,
      serial,
      method,
      request,
      stateId,
    };
    const { heldUp, server, calls, random } = this;
    const { heldUpOneIn, clientTimeoutsMs } = this.world.plan;
    if (heldUp !== undefined && heldUp.untilCall <= calls) {
      this.heldUp = undefined;
      this.world.ask(this.number, heldUp.server, heldUp.clientCall);
    } else if (
      heldUp === undefined &&
      retryCount === 0 &&
      isMutatingMethod(method) &&
      random.below(heldUpOneIn) === 0
    ) {
      this.heldUp = { clientCall, server, untilCall: calls + 1 + random.below(LATE_CALLS) };
      this.retryAfter(0);
      return;
    }
    this.world.ask(this.number, server, clientCall);
    this.timeout = this.world.scheduler.after(clientTimeoutsMs[this.number % clientTimeoutsMs.length]!, () =>
      this.retryAfter(0),
    );
  }

  private retryAfter(delayMs: number): void {
    const { open, attempts } = this;
    this.moveOn();
    this.world.scheduler.after(delayMs + this.random.below(RETRY_MS), () => {
      if (this.open === open && this.attempts === attempts) this.try();
    });
  }

  private moveOn(): void {
    this.server = this.random.below(this.world.everyMember.length);
  }
}

function* singleStepJob(step: ClientJobStep): SimClientJob {
  yield step;
}
