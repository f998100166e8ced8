import { namenodeOptions as options } from '@rfs/base/config';
import { pause } from '@rfs/base/env';
import { type Failure, isFailure, StartRefused } from '@rfs/base/failure';
import { type ClusterSecret, NOT_A_MEMBER_EXCEPTION, RpcClientIdentity } from '@rfs/protocol/rpc';
import type { AdditionalNameserviceConfig, NamenodeEnv } from '../../environment/index.js';
import { FederationRpcLinks, memberFromRpcAddress } from '../../federation/index.js';
import type { IntroductionProto } from '../../generated/federation.js';

/** How long startup waits for the root group, which may be starting too. */
const WAIT_MS = 60_000;
const RETRY_MS = 100;

/** Requests the identity of the file system from the root group. Throws StartRefused. */
export async function fetchClusterIdentity(
  { name, root }: AdditionalNameserviceConfig,
  secret: ClusterSecret,
  { clock, random, user, log }: NamenodeEnv,
): Promise<IntroductionProto> {
  const links = new FederationRpcLinks({
    clock,
    log,
    user,
    secret,
    identity: new RpcClientIdentity(random.fork('root group')),
  });
  const deadlineMs = clock.monotonicMs() + WAIT_MS;
  try {
    for (let attempt = 0; ; attempt++) {
      const address = root[attempt % root.length] as string;
      const response = await new Promise<IntroductionProto | Failure>((done) =>
        links.call(memberFromRpcAddress(address), 'introduce', {}, done),
      );
      if (!isFailure(response)) return checked(response, name, address);
      if (response.code === NOT_A_MEMBER_EXCEPTION) {
        throw new StartRefused(
          `${response.message}. Copy the cluster secret of the root group (${address}) to this node`,
        );
      }
      if (clock.monotonicMs() >= deadlineMs) {
        throw new StartRefused(
          `the root group at ${root.join(', ')} does not respond: ${response.message}. Start it, or correct ${options.federationRoot.key}`,
        );
      }
      if (attempt === root.length - 1) log.warn('waiting for the root group', { root, reason: response.message });
      await pause(clock, RETRY_MS);
    }
  } finally {
    links.close();
  }
}

function checked(root: IntroductionProto, name: string, address: string): IntroductionProto {
  if (!root.isRoot) {
    throw new StartRefused(
      `the namenode at ${address} is not in the root group. Correct ${options.federationRoot.key}`,
    );
  }
  if (!root.nameservices.includes(name)) return root;
  throw new StartRefused(
    `the file system has or had a nameservice ${name}, and an empty one cannot replace it. Start this node with ` +
      `that group's directory or as one of its members, or choose another ${options.nameserviceId.key}. If ${name} ` +
      `is lost, restore it with "rfs restore FILE", or remove it with "rfs federation remove ${name} --lost"`,
  );
}
