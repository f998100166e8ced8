import { join } from 'node:path';
import { crc32c } from '@rfs/base/checksum';
import { type Config, isSecure, namenodeOptions as options } from '@rfs/base/config';
import { readPrivateText, syncPath, writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { ClusterSecret } from '@rfs/protocol/rpc';
import type { SecurityMode } from '../active/index.js';
import { NODE_METADATA_FILES } from './directories/files.js';

/** The minimum length of a secret. Generated secrets have twice as many characters. */
const MIN_CHARACTERS = 32;
/** The checksums are stored apart from the secret, so they must reveal little of it. */
const CHECKSUM_MASK = 0xffff;
const WAS_INSECURE = 'It has run without authentication before.\n';

/** The file that holds the secret of this node's cluster. */
export function clusterSecretPath(config: Config, directory: string): string {
  return config.get(options.secretFile) ?? join(directory, NODE_METADATA_FILES.secret);
}

/**
 * A secret that only members of the cluster know. The node that creates the cluster creates the secret. Every other
 * node needs a copy of the file from a member.
 * @param directory the node's directory
 * @param bootstraps an empty directory becomes a new cluster
 */
export function openClusterSecret(config: Config, directory: string, bootstraps: boolean): ClusterSecret {
  const path = clusterSecretPath(config, directory);
  let text = readPrivateText(path)?.trim() ?? '';
  if (text.length < MIN_CHARACTERS) {
    if (!bootstraps) {
      throw new StartRefused(
        `this node does not know the secret of its cluster: ${path} is missing or incomplete. Copy the file ` +
          `of another member to this path, for example\n  scp MEMBER:${path} ${path}\nand start again. ` +
          (config.get(options.federationRoot) === undefined
            ? 'If there is no cluster yet, create it on one namenode: start that one with --bootstrap, or with --adopt to migrate from Apache HDFS.'
            : 'All nameservices of a federation have the secret of its root group.'),
      );
    }
    text = ClusterSecret.make();
    writePrivateFile(path, `${text}\n`);
  } else if (config.get(options.secretFile) === undefined) {
    // An operator has copied the file, perhaps just now. Without it, the node would not start after a power cut.
    for (const each of [path, directory]) syncPath(each);
  }
  return new ClusterSecret(text, { encrypts: isSecure(config) });
}

/**
 * Returns a short checksum for the beginning of the secret, and one for the rest. Operators write its file, so that
 * has no checksum of its own. A new secret is ASCII text, and differs from the `known` one in both parts.
 * Throws StartRefused after any other change.
 */
export function checkClusterSecret(config: Config, directory: string, known: readonly number[] = []): number[] {
  const path = clusterSecretPath(config, directory);
  const text = readPrivateText(path)?.trim() ?? '';
  const length = MIN_CHARACTERS / 2;
  const checksums = [text.slice(0, length), text.slice(length)].map(
    (part) => crc32c(Buffer.from(part)) & CHECKSUM_MASK,
  );
  const changed = known.filter((checksum, at) => checksum !== checksums[at]).length;
  if (changed === 0 || (changed === known.length && /^[\s -~]*$/.test(text))) return checksums;
  throw new StartRefused(
    `${path} is damaged: it is neither the previous cluster secret nor an entirely new one. Copy the file from another ` +
      'member, or rotate the secret with "openssl rand -hex 32"',
  );
}

/**
 * Throws StartRefused if a node of a secure cluster would start without authentication, for example because of a
 * missing variable.
 * @param hasRun false at the first start in this directory
 */
export function checkNoSecurityDowngrade(config: Config, directory: string, hasRun = false): void {
  const path = join(directory, NODE_METADATA_FILES.secure);
  const wasClosed = readPrivateText(path) !== undefined;
  if (wasClosed && !isSecure(config)) {
    throw new StartRefused(
      `this node belongs to a secure cluster, but ${options.authentication.key} is simple, so it would accept ` +
        `unauthenticated clients. Correct the configuration. To disable security deliberately, delete ${path} on all ` +
        'members',
    );
  }
  if (!wasClosed && isSecure(config)) writeSecureClusterMarker(directory, hasRun);
}

/** From now on, `checkNoSecurityDowngrade` refuses settings without authentication. */
export function writeSecureClusterMarker(directory: string, wasInsecure = false): void {
  const text = `This node does not start without authentication.\n${wasInsecure ? WAS_INSECURE : ''}`;
  writePrivateFile(join(directory, NODE_METADATA_FILES.secure), text);
}

/** Must be called after `checkNoSecurityDowngrade`. */
export function readSecurityMode(config: Config, directory: string): SecurityMode {
  const marker = readPrivateText(join(directory, NODE_METADATA_FILES.secure));
  return { isSecure: isSecure(config), wasInsecure: marker?.includes(WAS_INSECURE) ?? false };
}
