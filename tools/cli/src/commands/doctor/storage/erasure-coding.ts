import { type Config, namenodeOptions } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import { type ECTopologyVerifierResultProto, ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import { adviceFinding, type DoctorFinding, okFinding } from '../../../contract/index.js';
import type { DfsAdminClient } from '../../dfsadmin/index.js';
import { runAdminCheck } from '../probes.js';

/** The settings that are read here. */
export const EC_CHECK_SETTINGS = { defaultEcPolicy: namenodeOptions.defaultEcPolicy };

/** Asks whether there are enough datanodes and racks for each enabled policy, and closes `admin`. Only for superusers. */
export function checkErasureCoding(
  admin: DfsAdminClient,
  config: Config,
  clock: Clock,
): Promise<readonly DoctorFinding[]> {
  const { namenodes } = admin;
  const check = {
    timeoutMs: 3000,
    notChecked: 'The erasure coding policies were not checked',
    next: 'See rfs ec -verifyClusterSetup as a superuser.',
  };
  return runAdminCheck(admin, clock, check, async () => {
    const { ecPolicies } = await namenodes.call('getErasureCodingPolicies', {});
    const groups = await namenodes.call('getFsECBlockGroupStats', {});
    const found: DoctorFinding[] = [];
    for (const { name } of ecPolicies.filter(({ state }) => state === State.ENABLED).map(ecPolicyFromProto)) {
      const { response } = await namenodes.call('getECTopologyResultForPolicies', { policies: [name] });
      // Every cluster starts with the default policy, and most small ones never use it.
      const mayBeUnused = name === config.get(EC_CHECK_SETTINGS.defaultEcPolicy) && groups.low_redundancy === 0;
      found.push(ecPolicyFinding(name, response, mayBeUnused));
    }
    return found;
  });
}

/** The finding for the namenode's response about one policy. */
export function ecPolicyFinding(
  name: string,
  result: ECTopologyVerifierResultProto,
  mayBeUnused: boolean,
): DoctorFinding {
  if (result.isSupported) return okFinding(`There are enough datanodes and racks for ${name}.`);
  if (mayBeUnused) return okFinding(`Before you use the default policy: ${result.resultMessage}`);
  return adviceFinding(
    result.resultMessage,
    'With too few datanodes, erasure-coded files have less redundancy or cannot be written. With too few racks, ' +
      'they may not survive the loss of a rack. Add datanodes or racks, or use another policy and run rfs ec ' +
      `-disablePolicy -policy ${name}.`,
  );
}
