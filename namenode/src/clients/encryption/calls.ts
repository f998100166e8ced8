import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  CipherSuiteProto,
  type EncryptionZoneProto,
  ReencryptActionProto,
  type ReencryptionInfoProto,
  ReencryptionStateProto,
  type ZoneReencryptionStatusProto,
} from '@rfs/protocol/messages';
import {
  CommandKind,
  checkSuperuser,
  type EncryptionZone,
  getZoneForPath,
  getZoneRoot,
  type InodeTree,
  listZones,
  pathOf,
  type StateMachine,
} from '../../namespace/index.js';
import { type ClientScanScheduler, CommandReplySink, runInSlices } from '../../runtime/index.js';
import { type CallDeclarations, liveOrSnapshotTreeFor } from '../call-declaration.js';
import type { ClientCallConfig } from '../config.js';
import { emptyResponse, type MutatingCallDeps } from '../single-command-call.js';
import type { EdekCache } from './edek-cache.js';

export interface EncryptionDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly config: ClientCallConfig;
  readonly scans: ClientScanScheduler;
  /** Undefined when no key provider is configured. */
  readonly edeks: EdekCache | undefined;
}

const SUITES: ReadonlyMap<string, CipherSuiteProto> = new Map([
  ['AES/CTR/NoPadding', CipherSuiteProto.AES_CTR_NOPADDING],
  ['SM4/CTR/NoPadding', CipherSuiteProto.SM4_CTR_NOPADDING],
]);

/** The calls about encryption zones (FSDirEncryptionZoneOp). */
export const encryptionZoneCalls = {
  createEncryptionZone: {
    route: 'AT_MOST_ONCE',
    target: ({ src }) => ({ path: src, reach: 'SUBTREE' }),
    audit: { command: 'createEncryptionZone', source: ({ src }) => src, shown: 'SOURCE' },
    handler: (deps, request, context, caller, sink) => {
      const { src, keyName = '' } = request;
      const { edeks } = deps;
      const refuse = (text: string): void => sink.fail(failure('IOException', text));
      const refusal =
        checkSuperuser(caller, 'createEncryptionZone') ??
        deps.checkStartup(() => `Cannot create encryption zone on ${src}`, {
          context,
          kind: CommandKind.CREATE_ENCRYPTION_ZONE,
        });
      if (refusal !== undefined) sink.fail(refusal);
      else if (edeks === undefined)
        refuse(`Can't create an encryption zone for ${src} since no key provider is available.`);
      else if (keyName === '') refuse('Must specify a key name when creating an encryption zone');
      else {
        edeks.provider.cipherOf(keyName, (cipher) => {
          if (isFailure(cipher)) return refuse(`The namenode cannot look up the key ${keyName}: ${cipher.message}`);
          if (cipher === undefined) return refuse(`Key ${keyName} doesn't exist.`);
          const suite = SUITES.get(cipher);
          if (suite === undefined) return refuse(`Invalid cipher suite name: ${cipher}`);
          // The key may have been deleted and recreated. Fetching one EDEK verifies that this namenode may use it.
          edeks.drain(keyName);
          edeks.take(keyName, (edek) => {
            if (isFailure(edek)) return sink.fail(edek);
            const response = new CommandReplySink(sink, emptyResponse);
            deps.proposer.propose(
              CommandKind.CREATE_ENCRYPTION_ZONE,
              { path: src, keyName, suite },
              caller,
              context,
              response,
            );
          });
        });
      }
    },
  },
  reencryptEncryptionZone: {
    route: 'AT_MOST_ONCE',
    target: ({ zone }) => ({ path: zone, reach: 'SUBTREE' }),
    audit: { command: 'reencryptEncryptionZone', source: ({ zone }) => zone },
    handler: (deps, request, context, caller, sink) => {
      const { edeks, proposer } = deps;
      const path = request.zone;
      const isCancel = request.action === ReencryptActionProto.CANCEL_REENCRYPT;
      const kind = isCancel ? CommandKind.CANCEL_REENCRYPTION : CommandKind.START_REENCRYPTION;
      const refusal =
        checkSuperuser(caller, 'reencryptEncryptionZone') ??
        deps.checkStartup(() => `NameNode in safemode, cannot re-encrypt ${path}`, { context, kind });
      if (refusal !== undefined) return sink.fail(refusal);
      if (edeks === undefined) {
        return sink.fail(failure('IOException', 'No key provider configured, re-encryption operation is rejected'));
      }
      const response = new CommandReplySink(sink, emptyResponse);
      if (isCancel) {
        return proposer.propose(CommandKind.CANCEL_REENCRYPTION, { path }, caller, context, response);
      }
      const zone = getZoneRoot(deps.machine.tree, caller, path);
      // The state machine refuses the command too, unless this is a retry of a successful call.
      if (isFailure(zone)) return proposer.propose(CommandKind.START_REENCRYPTION, { path }, caller, context, response);
      // A fresh EDEK reveals the newest key version without permission to read keys. Later creates use that version
      // too.
      edeks.drain(zone.info.keyName);
      edeks.take(zone.info.keyName, (edek) => {
        if (isFailure(edek)) return sink.fail(edek);
        const { ezKeyVersionName } = edek;
        proposer.propose(CommandKind.START_REENCRYPTION, { path, ezKeyVersionName }, caller, context, response);
      });
    },
  },
  listEncryptionZones: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: { command: 'listEncryptionZones' },
    handler: ({ machine: { tree }, config, scans }, { id }, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'listEncryptionZones');
      if (denied !== undefined) return sink.fail(denied);
      runInSlices(
        scans,
        listZones(tree, id, config.encryption.zonesPerPage),
        ({ zones, hasMore }) => sink.reply({ zones: zones.map((zone) => zoneMessage(tree, zone)), hasMore }),
        (refusal) => sink.fail(refusal),
      );
    },
  },
  listReencryptionStatus: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: { command: 'listReencryptionStatus' },
    handler: ({ machine: { tree }, config, scans }, { id }, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'listReencryptionStatus');
      if (denied !== undefined) return sink.fail(denied);
      const hasStatus = ({ info }: EncryptionZone): boolean => info.reencryptionProto !== undefined;
      runInSlices(
        scans,
        listZones(tree, id, config.encryption.statusesPerPage, hasStatus),
        ({ zones, hasMore }) => sink.reply({ statuses: zones.map(reencryptionMessage), hasMore }),
        (refusal) => sink.fail(refusal),
      );
    },
  },
  getEZForPath: {
    route: 'COORDINATED',
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command: 'getEZForPath', source: ({ src }) => src, shown: 'SOURCE' },
    handler: (deps, { src }, _context, caller, sink) => {
      const tree = liveOrSnapshotTreeFor(deps, src);
      const zone = getZoneForPath(tree, caller, src);
      if (isFailure(zone)) sink.fail(zone);
      else sink.reply({ zone: zone && zoneMessage(tree, zone) });
    },
  },
  getEnclosingRoot: {
    route: 'COORDINATED',
    target: ({ filename }) => ({ path: filename ?? '', reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, { filename = '' }, _context, caller, sink) => {
      const tree = liveOrSnapshotTreeFor(deps, filename);
      const zone = getZoneForPath(tree, caller, filename);
      if (isFailure(zone)) sink.fail(zone);
      else sink.reply({ enclosingRootPath: zone === undefined ? '/' : zoneMessage(tree, zone).path });
    },
  },
} satisfies CallDeclarations<EncryptionDeps>;

/** A zone in a snapshot is named by its present path, if it still exists. */
function zoneMessage(tree: InodeTree, { root, info }: EncryptionZone): EncryptionZoneProto {
  const { suite, cryptoProtocolVersion, keyName } = info;
  return { id: root.id, path: pathOf(tree.byId(root.id) ?? root), suite, cryptoProtocolVersion, keyName };
}

function reencryptionMessage({ root, info }: EncryptionZone): ZoneReencryptionStatusProto {
  const { lastFile, ...progress } = info.reencryptionProto as ReencryptionInfoProto;
  const { SUBMITTED, PROCESSING, COMPLETED } = ReencryptionStateProto;
  const path = pathOf(root);
  const running = lastFile === undefined ? SUBMITTED : PROCESSING;
  return {
    ...progress,
    id: root.id,
    path,
    state: progress.completionTime === undefined ? running : COMPLETED,
    lastFile: lastFile && `${root.parent === null ? '' : path}/${lastFile}`,
  };
}
