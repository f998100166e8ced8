import type { ClientOperationHeaderProto } from '@rfs/protocol/messages';
import { type DataConnection, parentSpanOfRequest, traceInfoOf } from '@rfs/protocol/transfer';
import type { DataTransferDeps } from './service.js';

interface TracedRequest {
  readonly header: ClientOperationHeaderProto;
}

type Operation<Request> = (service: DataTransferDeps, connection: DataConnection, request: Request) => Promise<void>;

/**
 * Runs an operation. If its caller traces it, it gets a span. The request then names this span, so that the next
 * datanode of a pipeline continues the trace from here.
 */
export function runTracedOperation<Request extends TracedRequest>(
  name: string,
  run: Operation<Request>,
  service: DataTransferDeps,
  connection: DataConnection,
  request: Request,
): Promise<void> {
  const { tracer } = service;
  const { header } = request;
  const { baseHeader } = header;
  const caller = tracer && parentSpanOfRequest(baseHeader);
  const span = caller && tracer.serve(name, caller);
  if (span === undefined) return run(service, connection, request);
  span.set('rfs.block', baseHeader.block.blockId);
  const own = { ...request, header: { ...header, baseHeader: { ...baseHeader, traceInfo: traceInfoOf(span) } } };
  return span.cover(() => run(service, connection, own));
}
