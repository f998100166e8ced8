// What a namenode offers to optional features (features/README.md). None of these hooks runs in the request path.

import type { Config } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Metrics } from '@rfs/base/metrics';
import type { RoutesByAccessLevel } from '@rfs/protocol/http';
import type { ClientService } from '@rfs/protocol/service';
import type { BlockManager } from '../blocks/index.js';
import type { AccessPolicyGateDeps } from '../clients/index.js';
import type { RaftGroup } from '../consensus/replicator/index.js';
import type { AccessPolicyStatus, AdminApi, ApiExtension, BackupStatus } from '../endpoints/index.js';
import type { NamenodeEnv } from '../environment/index.js';
import type { BackupService, FederationControllerFactory } from '../federation/index.js';
import type { AccessDecision, StateMachine } from '../namespace/index.js';
import type { CooperativeScheduler, Proposer, ScanScheduler } from '../runtime/index.js';
import type { StoreLocation } from '../store/index.js';

/** The component of a feature that runs in each namenode. */
export interface NamenodeFeature {
  /** The name of the feature's directory. */
  readonly name: string;
  /** Who may call each HTTP route of the feature. A route that is not listed prevents the start. */
  readonly routeAccess?: RoutesByAccessLevel;
  /** Runs when the store is open, before the namenode serves any call. An error prevents the start. */
  open?(namenode: FeatureOpenContext): Promise<FeatureProvidedDeps>;
  /** Runs when the RPC port is open, before the HTTP port opens. */
  start?(namenode: FeatureStartContext): StartedFeature | Promise<StartedFeature>;
}

export interface FeatureOpenContext {
  readonly config: Config;
  readonly env: NamenodeEnv;
  /** Closes what the feature has opened, in reverse order. */
  readonly lifecycle: Lifecycle;
  readonly metrics: Metrics;
  /** The namespace. A feature only reads it. */
  readonly machine: StateMachine;
}

export interface FeatureStartContext extends FeatureOpenContext {
  /** ClientProtocol for the whole tree, in this process or at `rpcAddress` (host:port). */
  readonly service: ClientService;
  readonly rpcAddress: string;
  readonly proposer: Proposer;
  /** A background job runs while `group.leading` is true. */
  readonly group: RaftGroup;
  /** The block map. A feature only reads it. */
  readonly blocks: BlockManager;
  /** The queues for long reads of the block map and of the namespace. */
  readonly scheduler: CooperativeScheduler;
  readonly scans: ScanScheduler;
  readonly state: PinnedNamespaceAccess;
  readonly api: AdminApi;
}

/** Access to a pinned state of the namespace. */
export interface PinnedNamespaceAccess {
  /** The argument of `openReadOnlyStoreView`, with which another thread reads the durable state of the store. */
  readonly location: () => StoreLocation;
  /** Calls back when everything that has been applied is durable. */
  readonly whenDurable: (done: (error: Error | null) => void) => void;
  /** See `NamenodeCore.reportReadError`. */
  readonly reportReadError: (error: Error, location: StoreLocation) => void;
  /** Reads the rows of all nameservices at one epoch. */
  readonly backups: Pick<BackupService, 'take'>;
  /** The name directories that have not failed. */
  readonly directories: () => readonly string[];
  /** Audits a decision of the access policies that has refused a read of this state. */
  readonly auditDenial: (operation: string, denial: AccessDecision) => void;
}

/** The optional dependencies of the core's services. At most one feature supplies each. */
export interface FeatureProvidedDeps {
  /** Present if the feature puts access policies into the log. */
  readonly policies?: Pick<AccessPolicyGateDeps, 'audit'>;
  readonly createController?: FederationControllerFactory;
  /** True if the feature applies tiering rules, lifecycle rules and storage settings, and satisfies storage policies. */
  readonly hasTiering?: boolean;
}

export interface StartedFeature extends ApiExtension {
  /** The feature's evidence for the health verdict. */
  readonly status?: () => FeatureStatus;
}

export interface FeatureStatus {
  readonly backups?: BackupStatus | undefined;
  readonly policies?: AccessPolicyStatus | undefined;
}
