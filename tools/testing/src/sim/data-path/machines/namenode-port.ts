import { addClientProtocol, addDatanodeProtocol } from '@rfs/namenode/endpoints';
import { ProtocolTable, RpcServer } from '@rfs/protocol/rpc';
import type { VolatileMemberState } from '../../world/types.js';
import type { SimSite } from './site.js';
import { SimThreadNetwork } from './sockets.js';
import type { SimHost } from './tcp.js';

export const NAMENODE_PORT = 8020;

/** Serves a member's namenode to clients and datanodes, with the product's RPC server, until its process ends. */
export function openNamenodePort(
  site: SimSite,
  host: SimHost,
  { process, machine, server }: VolatileMemberState,
): void {
  if (server === undefined) return;
  const { calls, datanodes, blockChanges, writerCheck } = server.services;
  const table = new ProtocolTable();
  addClientProtocol(table, calls.rpc);
  // The block manager has the table of racks, and everybody may run a datanode.
  addDatanodeProtocol(
    table,
    datanodes,
    blockChanges,
    writerCheck,
    { resolve: (_address, done) => done(), retryIfUnknown: () => undefined },
    { authorize: (_user, done) => done(undefined) },
  );
  const network = new SimThreadNetwork(site.tcp, host, process, site.random.fork(`${host.name} ${process.nowMs()}`));
  RpcServer.listen(
    { host: host.ip, port: NAMENODE_PORT, table, clock: process, network, stateId: () => machine.appliedIndex },
    (opened) => opened instanceof Error && site.fail(opened),
  );
}
