import type { Config } from '@rfs/base/config';
import type { AcceptedConnection, Network } from '@rfs/base/network';
import { addClientProtocol, addDatanodeProtocol, addOperatorToolProtocols } from '@rfs/namenode/endpoints';
import { createBlockLengthAsker } from '@rfs/namenode/node';
import { workerProtocolTable } from '@rfs/namenode/workers';
import {
  ProtocolTable,
  protocols,
  RelayMainEnd,
  RelayWorkerEnd,
  RpcServer,
  type RpcServerOptions,
} from '@rfs/protocol/rpc';
import { SIM_SUPERUSER } from '../../clients/calls.js';
import { pick } from '../../clients/workload.js';
import type { SimProcess } from '../../world/process.js';
import type { SimMember, SimNamenodeServices, SimWorkerThread } from '../../world/types.js';
import type { SimSite } from './site.js';
import { SimThreadNetwork } from './sockets.js';
import type { SimHost, TcpEnd } from './tcp.js';

export const NAMENODE_PORT = 8020;

/**
 * Serves a running member's namenode to clients and datanodes with the product's RPC server, until its process ends. Its
 * workers, if it has any, own the connections and relay the calls that they do not serve.
 */
export class NamenodePort {
  private readonly site: SimSite;
  private readonly host: SimHost;
  private readonly member: SimMember;
  /** Each takes over a connection for one worker. */
  private readonly acceptors = new Set<(end: TcpEnd) => void>();

  constructor(site: SimSite, host: SimHost, member: SimMember) {
    this.site = site;
    this.host = host;
    this.member = member;
  }

  async open(config: Config): Promise<void> {
    const { process: clock, machine, server } = this.member.running!;
    if (server === undefined) return;
    const { workers } = server;
    const network = this.networkOf(clock);
    server.askBlockLength = createBlockLengthAsker(
      config,
      { user: SIM_SUPERUSER, credentials: undefined, clock },
      network,
    );
    const listen: Network['listen'] = async ({ port }) =>
      network.listenForEnds(port, (end) => this.handOver(network, end));
    const main = await this.listen({
      table: protocolTableOf(server),
      clock,
      network: workers === undefined ? network : network.with(listen),
      stateId: () => machine.appliedIndex,
    });
    if (workers === undefined) return;
    workers.onStart = (started) => void this.serveOn(started, main, clock).catch(this.site.fail);
    workers.running.forEach(workers.onStart);
  }

  private async serveOn({ thread, worker }: SimWorkerThread, main: RpcServer, process: SimProcess): Promise<void> {
    if (thread.hasEnded) return;
    const relay = new RelayMainEnd(main, worker.ends.main);
    worker.checkConnection = (id, method, nowMs) =>
      relay.admit(id, main.table.entryOf(protocols.client, method), nowMs);
    const network = this.networkOf(thread);
    let accept!: (connection: AcceptedConnection) => void;
    const acceptor = (end: TcpEnd): void => {
      const connection = network.accepted(end);
      thread.setTimer(0, () => accept(connection));
    };
    this.acceptors.add(acceptor);
    thread.whenEnded(() => {
      this.acceptors.delete(acceptor);
      process.setTimer(0, () => relay.close());
    });
    await this.listen({
      table: workerProtocolTable(worker.reads),
      clock: thread,
      network: network.with(async ({ host, port }, given) => {
        accept = given;
        return { host, port, close: () => undefined };
      }),
      relay: new RelayWorkerEnd(worker.ends.worker),
      stateId: () => worker.reads.stateId,
      onCall: () => this.member.world.workerReads++,
    });
  }

  private handOver(network: SimThreadNetwork, end: TcpEnd): void {
    network.ends.delete(end);
    if (this.acceptors.size === 0) end.close();
    else pick(network.random, [...this.acceptors])(end);
  }

  private networkOf(thread: SimProcess): SimThreadNetwork {
    const { site, host } = this;
    return new SimThreadNetwork(site.tcp, host, thread, site.random.fork(`${host.name} ${site.scheduler.eventCount}`));
  }

  private listen(options: Omit<RpcServerOptions, 'host' | 'port'>): Promise<RpcServer> {
    return new Promise((resolve, reject) =>
      RpcServer.listen({ ...options, host: this.host.ip, port: NAMENODE_PORT }, (opened) =>
        opened instanceof Error ? reject(opened) : resolve(opened),
      ),
    );
  }
}

function protocolTableOf({ services, callers }: SimNamenodeServices): ProtocolTable {
  const { calls, datanodes, blockChanges, writerCheck, clients, federation } = services;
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
  addOperatorToolProtocols(table, {
    datanodes,
    callers,
    blockTokens: clients.blockTokens,
    listings: federation.blockListings,
  });
  return table;
}
