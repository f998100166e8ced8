import type { Logger } from '@rfs/base/log';
import { RpcServer, type RpcServerOptions } from '@rfs/protocol/rpc';

/** Opens an RPC port and logs the internal errors that calls cause. Rejects when the port cannot be opened. */
export function openRpcPort(log: Logger, options: RpcServerOptions): Promise<RpcServer> {
  const onFault: RpcServerOptions['onFault'] = (method, error, span) => {
    const trace = span && { trace_id: span.traceId };
    log.error('a call failed because of a bug in this program', { method, ...trace, error });
  };
  return new Promise((resolve, reject) => {
    RpcServer.listen({ ...options, onFault }, (result) => (result instanceof Error ? reject(result) : resolve(result)));
  });
}
