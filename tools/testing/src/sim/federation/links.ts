import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import { Failure, isFailure } from '@rfs/base/failure';
import { type FederationLinks, type FederationRpcMethod, federationProtocol } from '@rfs/namenode/federation';
import { failure, refusalForInternalError } from '@rfs/protocol/exceptions';
import { assertInvariant } from '../world/invariant.js';
import type { SimProcess } from '../world/process.js';
import type { SimMember } from '../world/types.js';

/** After this long the outcome of a call is unknown. It may still arrive. */
const TIMEOUT_MS = 3000;
const DEFECT = refusalForInternalError(new Error()).message;

/** The product answers a bug of its own with a refusal, and goes on. */
export function assertNoInternalError(response: unknown): void {
  assertInvariant(
    !isFailure(response) || !response.message.includes(DEFECT),
    'exception',
    () => (response as Failure).message,
  );
}

/**
 * The connections of a namenode to the other groups. Requests and answers get lost and come late, and the steps of
 * procedures also come twice. `overheard` is called for each request that arrives.
 */
export function createSimFederationLinks(
  from: SimMember,
  process: SimProcess,
  overheard: (method: FederationRpcMethod, from: SimMember, to: SimMember) => void,
): FederationLinks {
  const { network, everyMember, scheduler, random } = from.world;
  return {
    call({ rpc }, method, request, done) {
      const to = everyMember.find(({ member }) => member.rpc === rpc)!;
      const codecs = federationProtocol.methods[method] as { request: Codec<unknown>; response: Codec<unknown> };
      const sent = encodeToBytes(codecs.request, request);
      const late = process.setTimer(TIMEOUT_MS, () => end(failure('SocketTimeoutException', `${rpc} does not answer`)));
      let isPending = true;
      const end = (response: Uint8Array | Failure): void => {
        if (!isPending) return;
        isPending = false;
        late.cancel();
        done((response instanceof Failure ? response : decoded(codecs.response, response)) as never);
      };
      const back = (response: Uint8Array | Failure): void => {
        assertNoInternalError(response);
        network.carry(to.endpoint, from.endpoint, () => process.receive(to.endpoint, () => end(response)));
      };
      const serve = (respond: typeof back): void => {
        const { running } = to;
        running?.process.receive(from.endpoint, () =>
          running.server!.services.federation.participant.call(method, decoded(codecs.request, sent) as never, {
            reply: (response) => respond(encodeToBytes(codecs.response, response)),
            fail: respond,
          }),
        );
      };
      network.carry(from.endpoint, to.endpoint, () => {
        if (to.running === undefined) {
          back(failure('ConnectException', `${rpc} is down`));
          return;
        }
        overheard(method, from, to);
        serve(back);
        const { repeatOneIn } = network.linkFaults;
        if (method !== 'forward' && repeatOneIn > 0 && random.below(repeatOneIn) === 0)
          scheduler.after(random.below(TIMEOUT_MS), () => serve(assertNoInternalError));
      });
    },
    close: () => {},
  };
}

function decoded(codec: Codec<unknown>, bytes: Uint8Array): unknown {
  return codec.decode(new ByteReader(bytes), bytes.length);
}
