import type { Readable } from 'node:stream';
import { type Failure, isFailure } from '@rfs/base/failure';
import { type HttpCallerOptions, resolveHttpCaller } from '@rfs/namenode/endpoints';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { FINITE_TRANSFER, sendHttpRefusal } from '@rfs/protocol/http';
import type { FastifyInstance, FastifyReply } from 'fastify';

/** An image of Apache HDFS with the present namespace. */
export interface OpenedImage {
  readonly name: string;
  readonly sizeBytes: number;
  readonly md5: string;
  readonly bytes: Readable;
}

export interface ImageEndpointOptions {
  readonly callers: HttpCallerOptions;
  /**
   * In an insecure cluster, Hadoop's client does not identify itself, and any caller gets the image, as with Apache.
   */
  readonly isSecure: boolean;
  /** Creates an image for this user. `signal` aborts when the client has disconnected. */
  readonly openImage: (user: string, signal: AbortSignal) => Promise<OpenedImage | Failure>;
}

const ONLY_LATEST = failure(
  'IllegalArgumentException',
  'rfs has no edits and no earlier images: use getimage=1&txid=latest',
);
const BUSY = failure('RetriableException', 'This namenode is already sending an image');

/** For `dfsadmin -fetchImage` (ImageServlet). One image is made at a time. */
export function addImageTransferRoute(
  scope: FastifyInstance,
  { callers, isSecure, openImage }: ImageEndpointOptions,
): void {
  let running: FastifyReply | undefined;
  type Query = { Querystring: { getimage?: string; txid?: string } };
  scope.get<Query>('/imagetransfer', { exposeHeadRoute: false, config: FINITE_TRANSFER }, async (request, reply) => {
    const caller = await resolveHttpCaller(request, callers);
    if (isFailure(caller)) return explain(reply, caller);
    if (isSecure && !caller.superuserByRight) return explain(reply, superuserRefusal(caller.user));
    if (request.query.getimage === undefined || request.query.txid !== 'latest') return explain(reply, ONLY_LATEST);
    if (running !== undefined) return explain(reply, BUSY);
    if (reply.raw.destroyed) return reply;
    const unwanted = new AbortController();
    running = reply;
    reply.raw.once('close', () => {
      running = undefined;
      unwanted.abort();
    });
    const image = await openImage(caller.user, unwanted.signal);
    if (isFailure(image)) return explain(reply, image);
    const { name, sizeBytes, md5, bytes } = image;
    const headers = { 'x-image-edits-name': name, 'x-md5-digest': md5, 'content-length': sizeBytes };
    return reply.type('application/octet-stream').headers(headers).send(bytes);
  });
  scope.addHook('preClose', (done) => {
    running?.raw.destroy();
    done();
  });
}

/** Java shows its users the status line of a refusal, but not its body. */
function explain(reply: FastifyReply, refusal: Failure): FastifyReply {
  reply.raw.statusMessage = refusal.message.replace(/[^ -~]/g, '?');
  return sendHttpRefusal(reply, refusal);
}
