import type { Failure } from '@rfs/base/failure';
import type { FastifyReply } from 'fastify';
import { exceptionSpecOf, javaClassOf } from '../exceptions/index.js';

/** Sends a refusal in the form of WebHDFS. */
export function sendHttpRefusal(
  reply: FastifyReply,
  { code, message }: Failure,
  status = statusOf(code),
): FastifyReply {
  const javaClassName = javaClassOf(code);
  const exception = javaClassName.slice(Math.max(javaClassName.lastIndexOf('.'), javaClassName.lastIndexOf('$')) + 1);
  return reply.code(status).send({ RemoteException: { exception, javaClassName, message } });
}

function statusOf(code: string): number {
  return code === 'RetriableException' ? 503 : exceptionSpecOf(code).httpStatus;
}
