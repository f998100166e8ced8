import { type Failure, isFailure } from '@rfs/base/failure';
import { freeArrayBuffer } from '@rfs/base/system';
import type { BlockReportRequestProto, DatanodeRegistrationProto } from '@rfs/protocol/messages';
import { type ProtocolTable, protocols, type RpcCall, type RpcHandlers, withAuthorization } from '@rfs/protocol/rpc';
import type { ServicePolicy } from '@rfs/protocol/users';
import type {
  BlockWriterCheck,
  ClusterTopology,
  DatanodeService,
  LeaderOnlyDatanodeCalls,
} from '../../datanodes/index.js';

const NOTHING = {};
/** A request of at least this size has a buffer of its own, which can be freed. */
const LARGE_BYTES = 1 << 20;

/**
 * Serves DatanodeProtocol, for users who may run datanodes. The address of a datanode is the one that its connection
 * comes from.
 */
export function addDatanodeProtocol(
  table: ProtocolTable,
  service: DatanodeService,
  changes: LeaderOnlyDatanodeCalls,
  writers: BlockWriterCheck,
  racks: Pick<ClusterTopology, 'resolve' | 'retryIfUnknown'>,
  gate: ServicePolicy,
): void {
  const inOrder =
    <Request extends { registration: DatanodeRegistrationProto }, Response>(
      handle: (call: RpcCall<Response>, request: Request) => void,
    ) =>
    (call: RpcCall<Response>, request: Request): void => {
      const refused = service.callOrder.admit(request.registration, call);
      if (refused === undefined) handle(call, request);
      else call.fail(refused);
    };
  const handlers: RpcHandlers<typeof protocols.datanode.methods> = {
    versionRequest: (call, { rfsClusterId }) =>
      finish(call, service.versionRequest(rfsClusterId, call.clientAddress), (info) => ({ info })),
    registerDatanode: (call, request) => {
      // The rack must be known first, because registration puts the datanode into it.
      racks.resolve(call.clientAddress, () => {
        const register = () => service.register(request.registration, call.clientAddress);
        const result = service.callOrder.register(request.registration, call, register);
        finish(call, result, (registration) => ({ registration }));
      });
    },
    sendHeartbeat: inOrder((call, request) => {
      racks.retryIfUnknown(call.clientAddress);
      finish(call, service.heartbeat(request, call.clientAddress), (reply) => reply);
    }),
    blockReport: inOrder((call, request) =>
      service.blockReport(request, call.clientAddress, {
        reply: (response) => {
          call.reply(response);
          freeIfLarge(request);
        },
        fail: (failure) => call.fail(failure),
      }),
    ),
    blockReceivedAndDeleted: inOrder((call, request) => service.incrementalReport(request, call.clientAddress, call)),
    cacheReport: inOrder((call, request) =>
      finish(call, service.cacheReport(request, call.clientAddress), () => NOTHING),
    ),
    errorReport: (call) => call.reply(NOTHING),
    reportBadBlocks: (call, request) => changes.reportBadBlocks(request.blocks, call),
    commitBlockSynchronization: (call, request) => changes.commitBlockSynchronization(request, call),
    rfsCheckWriter: (call, request) => writers.serve(request, call),
    rfsCheckReplicaLength: (call, request) => call.reply({ isLongest: service.isLongestReplica(request) }),
    rfsListDatanodes: (call) => call.reply({ datanodes: service.registeredDatanodes() }),
  };
  table.add(protocols.datanode, withAuthorization(gate, handlers));
}

/**
 * Frees the memory of a report, which cannot be read afterwards. PERF: after a start, the full reports together are half as
 * large as the block map.
 */
function freeIfLarge({ reports }: BlockReportRequestProto): void {
  const memory = reports.find((report) => report.blocksBuffers.length > 0)?.blocksBuffers[0]?.buffer;
  if (memory instanceof ArrayBuffer && memory.byteLength >= LARGE_BYTES) freeArrayBuffer(memory);
}

function finish<Result, Response>(
  call: RpcCall<Response>,
  result: Result | Failure,
  respond: (result: Result) => Response,
): void {
  if (isFailure(result)) call.fail(result);
  else call.reply(respond(result));
}
