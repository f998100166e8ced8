import type { StoreSnapshot } from '@rfs/base/store';
import { type CallContext, NO_STATE_ID } from '@rfs/protocol/service';
import type { TestCallResponse, TestGroupNamenode } from '../node/group.fixture.js';
import type { WorkerMethod } from './records.js';
import { type TestThread, TestWorker } from './worker.fixture.js';
import type { WorkerCallContext } from './worker-reads.js';

/** A worker of a `TestGroupNamenode`. Its messages wait until the test exchanges them. */
export class NamenodeWorker {
  readonly worker: TestWorker;
  /** The time that each successful read takes. */
  readMs = 0;
  /** Makes each attempt to open a view of the store fail. */
  openError: Error | undefined;
  private readonly node: TestGroupNamenode;
  private readonly events: (() => void)[] = [];
  private durable: StoreSnapshot;

  constructor(node: TestGroupNamenode, maxDirectories = 1000) {
    const { services } = node;
    this.node = node;
    this.durable = node.machine.snapshot();
    const later = (event: () => void) => void this.events.push(event);
    const thread: TestThread = { clock: node.cluster.clock, defer: later, deliver: later };
    const open = (): StoreSnapshot => {
      const { durable, openError } = this;
      if (openError !== undefined) throw openError;
      return { get: (key) => durable.get(key), range: (...range) => durable.range(...range), close() {} };
    };
    const hub = services.openWorkerHub({ location: () => 'memory', flush: () => this.flushStore() }, () => {});
    this.worker = new TestWorker(hub, thread, thread, {
      openViews: () => ({ open, close() {} }),
      maxDirectories,
      config: node.cluster.config,
      callQueue: node.cluster.config.callQueue,
      blockTokens: undefined,
      audit: undefined,
      auditsDecisions: false,
    });
    this.exchangeMessages();
  }

  /** Makes the present rows durable. */
  flushStore(): void {
    this.durable = this.node.machine.snapshot();
  }

  /** Delivers the messages of both threads until there are no more. */
  exchangeMessages(): void {
    for (let event = this.events.shift(); event !== undefined; event = this.events.shift()) event();
  }

  /** The result is filled in when the call has an outcome. */
  call(method: WorkerMethod, request: unknown, given: Partial<WorkerCallContext> = {}) {
    const result: TestCallResponse<unknown> & { isRelayed?: true } = {};
    const context: CallContext = {
      ...{ user: 'alice', realUser: undefined, authMethod: 'SIMPLE', clientAddress: '10.0.0.9' },
      ...{ clientId: new Uint8Array(0), callId: -1, retryCount: 0, callerContext: undefined, stateId: NO_STATE_ID },
      ...given,
    };
    this.worker.call(
      method,
      request,
      context,
      {
        reply: (response, stateId) => {
          if (this.readMs > 0) this.node.cluster.clock.advance(this.readMs);
          Object.assign(result, { response, stateId });
        },
        fail: (refusal, stateId) => Object.assign(result, { refusal, stateId }),
      },
      () => Object.assign(result, { isRelayed: true }),
    );
    return result;
  }
}
