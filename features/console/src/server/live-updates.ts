import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { FairConnectionLimit } from '@rfs/base/connections';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { ConsoleLiveUpdates } from '@rfs/namenode/endpoints';
import { API_PATH_PREFIX } from '@rfs/namenode/endpoints';
import { httpLoginOf } from '@rfs/protocol/http';
import type { FastifyInstance } from 'fastify';

export interface LiveUpdateOptions {
  readonly clock: Clock;
  /** Returns the updates. Called once a second while there are listeners, and at once when the group changes. */
  readonly updates: () => Promise<ConsoleLiveUpdates>;
  readonly watchGroup: (listener: () => void) => () => void;
}

const POLL_INTERVAL_MS = 1000;
/** After this many checks without updates, a keep-alive is sent on each connection. */
const QUIET_POLLS = 15;
/** A listener that is this far behind with reading is disconnected. It will connect again. */
const MAX_WAITING_BYTES = 1 << 20;
const MAX_LISTENERS = 1000;
const PREAMBLE = 'retry: 1000\n\n';

/**
 * Sends updates to all open pages (server-sent events). One check serves all of them, and there are no checks without
 * listeners.
 */
export class LiveUpdateBroadcaster {
  private readonly options: LiveUpdateOptions;
  private readonly listeners = new Set<ServerResponse>();
  private readonly limit = new FairConnectionLimit(MAX_LISTENERS, 'newest');
  /** For each event name: the data that was sent last, and a text that shows whether it has changed. */
  private readonly lastSent = new Map<string, { readonly data: string; readonly mark: string }>();
  private readonly checks: PeriodicTask;
  private quietChecks = 0;
  private readonly unwatch: () => void;

  constructor(options: LiveUpdateOptions) {
    this.options = options;
    this.checks = new PeriodicTask(options.clock, POLL_INTERVAL_MS, () => this.check());
    this.unwatch = options.watchGroup(() => this.checks.runNow());
  }

  addTo(scope: FastifyInstance): void {
    scope.get(`${API_PATH_PREFIX}/events`, (request, reply) => {
      const response = reply.raw;
      if (response.destroyed) return reply.hijack();
      const { user, realUser = user } = httpLoginOf(request).identity;
      this.limit.add(response, realUser, () => this.listeners.delete(response) && response.end());
      if (!this.limit.has(response)) return reply.code(503).send();
      reply.hijack();
      response.writeHead(200, {
        ...(reply.getHeaders() as OutgoingHttpHeaders),
        'Content-Type': 'text/event-stream; charset=utf-8',
      });
      response.write(PREAMBLE + [...this.lastSent].map(([name, { data }]) => eventText(name, data)).join(''));
      response.on('close', () => {
        this.listeners.delete(response);
        this.limit.remove(response);
      });
      this.listeners.add(response);
      this.checks.runNow();
      return reply;
    });
    scope.addHook('preClose', (done) => {
      this.close();
      done();
    });
  }

  private close(): void {
    this.unwatch();
    this.checks.stop();
    for (const response of this.listeners) response.end();
    this.listeners.clear();
  }

  private async check(): Promise<void> {
    if (this.listeners.size > 0) return this.send(await this.options.updates());
    this.lastSent.clear();
    this.checks.stop();
  }

  private send(updates: ConsoleLiveUpdates): void {
    let text = '';
    for (const [name, value] of Object.entries(updates) as [keyof ConsoleLiveUpdates, object][]) {
      const data = JSON.stringify(value);
      // Every sample is sent. In the other parts, a new time alone does not count as a change.
      const mark = name === 'sample' ? data : JSON.stringify({ ...value, atMs: 0 });
      if (this.lastSent.get(name)?.mark === mark) continue;
      this.lastSent.set(name, { data, mark });
      text += eventText(name, data);
    }
    if (text === '' && ++this.quietChecks < QUIET_POLLS) return;
    this.quietChecks = 0;
    for (const response of this.listeners) {
      if (response.writableLength > MAX_WAITING_BYTES) response.destroy();
      else response.write(text === '' ? ': alive\n\n' : text);
    }
  }
}

function eventText(name: string, data: string): string {
  return `event: ${name}\ndata: ${data}\n\n`;
}

/** The endpoint in OpenAPI's format. */
export const LIVE_UPDATES_OPENAPI_OPERATION = {
  operationId: 'events',
  summary:
    'The content of /updates as server-sent events. Each section is sent when it changes, until the connection is closed.',
  responses: { '200': { description: 'Events overview, sample and datanodes.', content: { 'text/event-stream': {} } } },
};
