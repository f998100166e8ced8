import { type EffectiveSetting, renderConfServlet } from '@rfs/base/config';
import type { HttpPlugin } from '@rfs/protocol/http';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { DatanodeStatusSnapshot, NamenodeStatusView } from './namenode-view.js';
import { COMMON_HTTP_RESPONSE_HEADERS } from './server.js';

/** Pages of Apache's namenode that scripts and commands read: the settings, and the racks with their datanodes. */
export function confAndTopologyPages(
  view: NamenodeStatusView,
  settings: () => readonly EffectiveSetting[],
): HttpPlugin {
  return (scope) => {
    scope.get<{ Querystring: { name?: string } }>('/conf', (request, reply) => {
      const { status, type, body } = renderConfServlet(settings(), request.headers.accept, request.query.name);
      return reply.code(status).headers(COMMON_HTTP_RESPONSE_HEADERS).type(type).send(body);
    });
    scope.get('/topology', (request, reply) => sendTopology(view.snapshot().datanodes, request, reply));
  };
}

/** NetworkTopologyServlet */
function sendTopology(datanodes: readonly DatanodeStatusSnapshot[], { headers }: FastifyRequest, reply: FastifyReply) {
  const racks = new Map<string, { ip: string; hostname: string }[]>();
  for (const { rack, ipAddr, xferPort, hostName } of datanodes) {
    const nodes = racks.get(rack) ?? [];
    nodes.push({ ip: `${ipAddr}:${xferPort}`, hostname: hostName });
    racks.set(rack, nodes);
  }
  const sorted = [...racks].sort(([a], [b]) => (a < b ? -1 : 1));
  for (const [, nodes] of sorted) nodes.sort((a, b) => (a.ip < b.ip ? -1 : 1));
  reply.headers(COMMON_HTTP_RESPONSE_HEADERS);
  if (headers.accept?.includes('application/json') === true) {
    return reply
      .type('application/json;charset=utf-8')
      .send(JSON.stringify(sorted.map(([rack, nodes]) => ({ [rack]: nodes }))));
  }
  const text = sorted.map(
    ([rack, nodes]) => `Rack: ${rack}\n${nodes.map(({ ip, hostname }) => `   ${ip} (${hostname})\n`).join('')}\n`,
  );
  return reply.type('text/plain;charset=utf-8').send(text.join('') || 'No DataNodes');
}
