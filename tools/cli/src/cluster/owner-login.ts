import { type ClientConfig, findClientConfig } from '@rfs/client/environment';
import type { DaemonPlan } from './plan.js';

/**
 * The login with which the user who runs the cluster calls it. Using a daemon's properties makes that user a superuser
 * in a secure cluster too.
 */
export function clusterOwnerLogin(properties: DaemonPlan['properties']): ClientConfig {
  return findClientConfig({ environment: {}, properties }, {}, []);
}
