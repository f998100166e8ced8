import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CryptoProtocolVersionProto } from '@rfs/protocol/messages';
import { type CommandKind, type Edek, getZoneForCreate } from '../../namespace/index.js';
import type { CallHandler } from '../call-declaration.js';
import { checkBeforeProposal, createCommandHandler, type SingleCommandCall } from '../single-command-call.js';
import type { EncryptionDeps } from './calls.js';

export interface CreateInZoneDeps extends EncryptionDeps {
  readonly clock: Clock;
}

/** Like `createCommandHandler`, but for a file in an encryption zone it first fetches an EDEK for the command (FSNamesystem.startFileInt). */
export function createHandlerWithEdekFetch<Deps extends CreateInZoneDeps>(
  create: SingleCommandCall<'create', typeof CommandKind.CREATE, Deps>,
): CallHandler<'create', Deps> {
  const plain = createCommandHandler(create);
  const encrypted = (edek: Edek): CallHandler<'create', Deps> =>
    createCommandHandler({ ...create, command: (...call) => ({ ...create.command(...call), edek }) });
  return (deps, request, context, caller, sink, resume) => {
    const { edeks, machine, clock } = deps;
    const zone = edeks && getZoneForCreate(machine.tree, caller, request.src);
    if (edeks === undefined || zone === undefined) return plain(deps, request, context, caller, sink, resume);
    const refusal = checkBeforeProposal(create, request, deps, caller, context);
    if (refusal !== undefined) return sink.fail(refusal);
    const fetched = (edek: Edek | Failure) => {
      // A retried call continues without an EDEK, because the retry cache may have its response.
      if (isFailure(edek) && context.retryCount <= 0 && !context.resendCount) return sink.fail(edek);
      const handler = isFailure(edek) ? plain : encrypted(edek);
      resume(() => handler(deps, request, { ...context, receivedMs: clock.monotonicMs() }, caller, sink, resume));
    };
    if (request.cryptoProtocolVersion.includes(CryptoProtocolVersionProto.ENCRYPTION_ZONES))
      edeks.take(zone.info.keyName, fetched);
    else fetched(cannotEncrypt(request.src));
  };
}

/** The refusal of a client that would write plain text. */
function cannotEncrypt(path: string): Failure {
  const text = `No crypto protocol versions provided by the client are supported. ${path} is in an encryption zone`;
  return failure('UnknownCryptoProtocolVersionException', `${text}: use a client that can encrypt, or WebHDFS`);
}
