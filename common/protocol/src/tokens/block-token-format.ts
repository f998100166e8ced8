import { type Config, clientOptions } from '@rfs/base/config';

const { blockTokenFields, blockTokenProtobuf } = clientOptions;

/** How the identifiers of new block tokens are written. */
export interface BlockTokenFormat {
  /** Hadoop's Writable, which all versions read, or BlockTokenSecretProto, which Hadoop 3 reads. */
  readonly encoding: 'legacy' | 'protobuf';
  /** Hadoop 2 knows the fields up to the access modes, and Hadoop 3.0 also the storages. The default is all. */
  readonly fields?: 'all' | 'hadoop-2' | 'hadoop-3';
}

/** The format that the settings ask for. */
export function blockTokenFormatOf(config: Config): BlockTokenFormat {
  return { encoding: config.get(blockTokenProtobuf) ? 'protobuf' : 'legacy', fields: config.get(blockTokenFields) };
}

/**
 * Without HDFS-14509, a datanode serializes the fields that it knows, and checks the signature against those bytes. A
 * vendor's version begins with that of Apache, as in 3.1.1.3.1.0.0-78.
 */
const STRICT_VERSIONS = [
  { pattern: /^2\.\d\./, fields: 'hadoop-2' },
  { pattern: /^3\.(0|1\.[0-3]|2\.[01])\b/, fields: 'hadoop-3' },
] as const;

/** Why a datanode of this Hadoop version would refuse every token of a format, with the remedy; otherwise undefined. */
export function findBlockTokenIncompatibility(format: BlockTokenFormat, version: string): string | undefined {
  const needed = STRICT_VERSIONS.find(({ pattern }) => pattern.test(version))?.fields;
  if (needed === undefined || needed === format.fields) return undefined;
  return (
    `datanodes of Hadoop ${version} refuse block tokens with other fields than their own. ` +
    `Set ${blockTokenFields.key} to ${needed} in hdfs-site.xml on all machines that run rfs`
  );
}
