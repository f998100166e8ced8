import { refusalError } from '@rfs/protocol/exceptions';
import {
  CipherSuiteProto,
  HdfsFileStatusProto_FileType as FileType,
  ReencryptActionProto,
  ReencryptionStateProto,
  trashDirectoryOf,
  type ZoneReencryptionStatusProto,
} from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import type { TerminalText } from '../../terminal/index.js';
import type { DfsAdminClient } from '../dfsadmin/connection.js';
import { popFlag, popOptionValue } from '../dfsadmin/text/args.js';
import { formatHadoopTime, formatTableListing } from '../dfsadmin/text/table-listing.js';
import {
  type AdminVerb,
  type AdminVerbOutput,
  createCommandFromVerbs,
  requireOptionValue,
  VerbArgumentError,
} from '../dfsadmin/verbs.js';

const zonePath = (words: string[]): string => requireOptionValue(words, '-path', 'You must specify a path with -path.');

const VERBS: Readonly<Record<string, AdminVerb>> = {
  '-createZone': {
    usage: '-keyName <keyName> -path <path>',
    help: 'Makes an empty directory an encryption zone, with a trash directory. Create the key first with "rfs key create".',
    parse(words) {
      const [path, keyName] = [
        zonePath(words),
        requireOptionValue(words, '-keyName', 'You must specify a key name with -keyName.'),
      ];
      return async (admin) => {
        const at = admin.at(path);
        await at.calls.call('createEncryptionZone', { src: at.path, keyName });
        await provisionTrash(admin, path);
        return { text: `Added encryption zone ${path}\n`, json: { path: at.path, keyName } };
      };
    },
  },
  '-listZones': { usage: '', help: 'Lists all encryption zones and their keys.', parse: () => listZones },
  '-provisionTrash': {
    usage: '-path <path>',
    help: 'Creates the trash directory of an encryption zone. Files cannot be moved to a trash directory outside the zone.',
    parse(words) {
      const path = zonePath(words);
      return async (admin) => ({
        json: { trash: await provisionTrash(admin, path) },
        text: `Created a trash directory for ${path}\n`,
      });
    },
  },
  '-getFileEncryptionInfo': {
    usage: '-path <path>',
    help: 'Shows the encrypted data encryption key of a file, and the version of its zone key.',
    refused: 3,
    unwrapped: ['FileNotFoundException'],
    parse(words) {
      const path = zonePath(words);
      return (admin) => encryptionInfo(admin, path);
    },
  },
  '-reencryptZone': {
    usage: '-start|-cancel -path <zone>',
    help: 'Re-encrypts the data encryption keys of a zone\'s files with the latest key version, in the background. Run it after "rfs key roll".',
    refused: 4,
    parse(words) {
      const [path, start, cancel] = [
        popOptionValue(words, '-path'),
        popFlag(words, '-start'),
        popFlag(words, '-cancel'),
      ];
      if (start === cancel) throw new VerbArgumentError('You must specify either [-start] or [-cancel]. ', 2);
      if (path === undefined) throw new VerbArgumentError('You must specify a zone directory with [-path]. ', 3);
      const action = start ? 'START' : 'CANCEL';
      return async (admin) => {
        const at = admin.at(path);
        await at.calls.call('reencryptEncryptionZone', {
          zone: at.path,
          action: ReencryptActionProto[`${action}_REENCRYPT`],
        });
        const text = `re-encrypt command successfully submitted for zone: ${path} action: ${action}\n`;
        return { text, json: { path: at.path, action } };
      };
    },
  },
  '-listReencryptionStatus': {
    usage: '',
    help: 'Shows the progress of the latest re-encryption of each zone.',
    parse: () => listReencryptions,
  },
};

async function listZones({ namenodes }: DfsAdminClient): Promise<AdminVerbOutput> {
  const json: { path: string; keyName: string }[] = [];
  for (let id = 0, hasNextPage = true; hasNextPage;) {
    const { zones, hasMore } = await namenodes.call('listEncryptionZones', { id });
    for (const { path, keyName } of zones) json.push({ path, keyName });
    [id, hasNextPage] = [zones.at(-1)?.id ?? id, hasMore && zones.length > 0];
  }
  return { json, text: tableText(json.map(({ path, keyName }) => [path, keyName])) };
}

/**
 * Creates the trash of an encryption zone. Any user may create a directory in it, and only its owner may remove that
 * directory (DistributedFileSystem.provisionEZTrash).
 */
async function provisionTrash(admin: DfsAdminClient, word: string): Promise<string> {
  const { calls, path } = admin.at(word);
  const { zone } = await calls.call('getEZForPath', { src: path });
  if (zone === undefined) throw new UsageError(`${word} is not an encryption zone.`);
  if (zone.path !== path) {
    throw new UsageError(`${word} is not the root of an encryption zone. Do you mean ${zone.path}?`);
  }
  const src = trashDirectoryOf(path);
  const permission = { perm: 0o1777 };
  const { fs } = await calls.call('getFileInfo', { src });
  if (fs !== undefined) {
    const isRight = fs.fileType === FileType.IS_DIR && (fs.permission.perm & 0o1777) === permission.perm;
    const text = `Will not provision new trash directory for encryption zone ${path}. Path already exists.`;
    const warning = isRight ? '' : ` Warning: ${src} is not a directory with the permission rwxrwxrwt`;
    throw refusalError('FileAlreadyExistsException', text + warning);
  }
  await calls.call('mkdirs', { src, masked: permission, createParent: false });
  await calls.call('setPermission', { src, permission });
  return src;
}

async function encryptionInfo(admin: DfsAdminClient, word: string): Promise<AdminVerbOutput> {
  const { calls, path } = admin.at(word);
  const { fs } = await calls.call('getFileInfo', { src: path });
  if (fs === undefined) throw refusalError('FileNotFoundException', `File does not exist: ${word}`);
  const info = fs.fileEncryptionInfo;
  if (info === undefined) throw new VerbArgumentError(`No FileEncryptionInfo found for path ${word}`, 2);
  const { keyName, ezKeyVersionName } = info;
  const cipherSuite = `${info.suite === CipherSuiteProto.SM4_CTR_NOPADDING ? 'SM4' : 'AES'}/CTR/NoPadding`;
  const [edek, iv] = [info.key, info.iv].map((bytes) => Buffer.from(bytes).toString('hex'));
  return {
    json: { cipherSuite, edek, iv, keyName, ezKeyVersionName },
    text:
      `{cipherSuite: {name: ${cipherSuite}, algorithmBlockSize: 16}, cryptoProtocolVersion: CryptoProtocolVersion{` +
      `description='Encryption zones', version=2, unknownValue=null}, edek: ${edek}, iv: ${iv}, keyName: ${keyName}, ` +
      `ezKeyVersionName: ${ezKeyVersionName}}\n`,
  };
}

const STATES = {
  [ReencryptionStateProto.SUBMITTED]: 'Submitted',
  [ReencryptionStateProto.PROCESSING]: 'Processing',
  [ReencryptionStateProto.COMPLETED]: 'Completed',
};
const STATUS_HEADERS = [
  ...['Zone Name', 'Status', 'EZKey Version Name', 'Submission Time', 'Is Canceled?', 'Completion Time'],
  ...['Number of files re-encrypted', 'Number of failures', 'Last File Checkpointed'],
];
const FAILURES =
  'There are re-encryption failures. The affected files still use the old key version. Fix the cause shown in ' +
  "the namenode's log, and start the re-encryption again.\n";

async function listReencryptions({ namenodes }: DfsAdminClient): Promise<AdminVerbOutput> {
  const all: ZoneReencryptionStatusProto[] = [];
  for (let hasNextPage = true; hasNextPage;) {
    const { statuses, hasMore } = await namenodes.call('listReencryptionStatus', { id: all.at(-1)?.id ?? 0 });
    for (const status of statuses) all.push(status);
    hasNextPage = hasMore && statuses.length > 0;
  }
  const rows = all.map((status) => [
    ...[status.path, STATES[status.state], status.ezKeyVersionName, formatHadoopTime(status.submissionTime)],
    ...[String(status.canceled), status.completionTime ? formatHadoopTime(status.completionTime) : 'N/A'],
    ...[String(status.numReencrypted), String(status.numFailures), status.lastFile ?? ''],
  ]);
  return {
    json: all.map((status) => ({ ...status, state: STATES[status.state] })),
    text: [tableText([STATUS_HEADERS, ...rows]), all.some(({ numFailures }) => numFailures > 0) ? FAILURES : ''],
  };
}

const tableText = (rows: readonly (readonly string[])[]): TerminalText => [formatTableListing(rows), '\n'];

/** `rfs crypto`: with the arguments, output and exit codes of HDFS's CryptoAdmin. */
export const cryptoCommand = createCommandFromVerbs('crypto', VERBS, ['FileAlreadyExistsException']);
