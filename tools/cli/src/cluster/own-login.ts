import { type ClientConfig, findClientConfig } from '@rfs/client/environment';
import type { DaemonPlan } from './plan.js';

/** How the user who runs the cluster calls it. The properties of a daemon make that user a superuser in a secure one too. */
export function ownLogin(properties: DaemonPlan['properties']): ClientConfig {
  return findClientConfig({ environment: {}, properties }, {}, []);
}
