import type { Clock } from '@rfs/base/env';
import { ChecksumTypeProto, HAServiceStateProto } from '@rfs/protocol/messages';
import type { Proposer } from '../runtime/index.js';
import type { BlockTokenIssuer } from './block-tokens.js';
import type { CallDeclarations } from './call-declaration.js';
import type { ClientCallConfig } from './config.js';
import type { EdekCache } from './encryption/edek-cache.js';
import type { LeaseTable } from './leases/lease-table.js';
import type { PerUserOpenFileLimiter } from './leases/open-file-limit.js';

export interface ClientSessionCallDeps {
  readonly proposer: Proposer;
  readonly blockTokens: BlockTokenIssuer;
  readonly poolId: () => string;
  readonly leases: LeaseTable;
  readonly openFileLimit: PerUserOpenFileLimiter;
  readonly clock: Clock;
  readonly config: ClientCallConfig;
  readonly edeks: EdekCache | undefined;
}

const checksumTypes = {
  CRC32C: ChecksumTypeProto.CHECKSUM_CRC32C,
  CRC32: ChecksumTypeProto.CHECKSUM_CRC32,
  NULL: ChecksumTypeProto.CHECKSUM_NULL,
} as const;

/** The calls with which a client finds its namenode and maintains its session. */
export const clientSessionCalls = {
  getServerDefaults: {
    route: 'COORDINATED',
    target: 'ANY',
    audit: 'NONE',
    handler: (deps, _request, _context, _caller, sink) => {
      const { config } = deps;
      sink.reply({
        serverDefaults: {
          blockSize: config.blockSizeBytes,
          bytesPerChecksum: config.bytesPerChecksum,
          writePacketSize: config.writePacketBytes,
          replication: config.replication,
          fileBufferSize: config.fileBufferBytes,
          encryptDataTransfer: deps.blockTokens.encryptsDataTransfer,
          trashInterval: Math.trunc(config.trashIntervalMinutes),
          checksumType: checksumTypes[config.checksumType],
          keyProviderUri: deps.edeks?.provider.uri ?? '',
          policyId: config.defaultStoragePolicy.id,
          snapshotTrashRootEnabled: config.snapshots.ownTrash,
        },
      });
    },
  },
  getDataEncryptionKey: {
    route: 'COORDINATED',
    target: 'ANY',
    audit: 'NONE',
    handler: (deps, _request, _context, _caller, sink) =>
      sink.reply({ dataEncryptionKey: deps.blockTokens.newEncryptionKey(deps.poolId()) }),
  },
  getHAServiceState: {
    route: 'ANYWHERE',
    target: 'ANY',
    audit: 'NONE',
    needsNoPolicies: true,
    handler: (deps, _request, _context, _caller, sink) => {
      sink.reply({ state: deps.proposer.leading ? HAServiceStateProto.ACTIVE : HAServiceStateProto.OBSERVER });
    },
  },
  // The routing has already waited for the newest index. The client only needs the state id of the response.
  msync: {
    route: 'NEWEST',
    target: 'ANY',
    audit: 'NONE',
    // The namenode verifies each token after an msync of its own, also the token of a superuser.
    needsNoPolicies: true,
    handler: (_deps, _request, _context, _caller, sink) => sink.reply({}),
  },
  // Duplicate renewals are harmless, and every client renews periodically.
  renewLease: {
    route: 'LEADER',
    target: 'ALL',
    audit: 'NONE',
    handler: (deps, request, _context, caller, sink) => {
      deps.leases.renew(request.clientName, deps.clock.monotonicMs());
      deps.openFileLimit.renewed(caller.user, request.clientName);
      sink.reply({});
    },
  },
} satisfies CallDeclarations<ClientSessionCallDeps>;
