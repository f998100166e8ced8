/** The directories that a release has written, as one file in tools/testing/testdata/formats. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { RFS_VERSION } from '@rfs/base/metrics';
import { create, extract } from 'tar';

const ARCHIVES = join(import.meta.dirname, '../../testdata/formats');
const RECORD_FILE = 'record.json';
/** In the directory of the cluster. */
export const BACKUP_FILE = 'namespace.backup';

/** Such as 1.0. A patch release changes no format. */
export const MINOR_RELEASE: string = RFS_VERSION.split('.').slice(0, 2).join('.');

/**
 * What belongs to one run of `rfs up`: paths, ports, and certificates, which would expire. Without its boot id, a datanode
 * starts as after a reboot, also on the machine that has written the archive.
 */
const NOT_KEPT = /^(conf|logs|tmp|tls|ports\.json|cluster\.json|in_use\.lock|lock\.mdb|rfs-boot-id)$/;

/** What the release has noted about its directories. It is in the archive, so that it never changes either. */
export interface ArchiveRecord {
  /** The properties of the daemons. */
  readonly settings: Readonly<Record<string, string>>;
  /** What `observe` returned just before the cluster was killed. */
  readonly observed: unknown;
}

/** The minor releases that have an archive. */
export function keptReleases(): string[] {
  return readdirSync(ARCHIVES).map((name) => basename(name, '.tgz'));
}

/** Writes the archive of this release from the directory of a stopped cluster, and returns its path. */
export function pack(directory: string, record: ArchiveRecord): string {
  writeFileSync(join(directory, RECORD_FILE), JSON.stringify(record, undefined, 1));
  const file = join(ARCHIVES, `${MINOR_RELEASE}.tgz`);
  const filter = (path: string): boolean => !NOT_KEPT.test(basename(path));
  create({ file, cwd: directory, filter, gzip: { level: 9 }, portable: true, sync: true }, readdirSync(directory));
  return file;
}

/** Extracts the archive of a release into a new directory. The files belong to the caller, and keep their hard links. */
export function unpack(release: string, directory: string): ArchiveRecord {
  mkdirSync(directory);
  extract({ file: join(ARCHIVES, `${release}.tgz`), cwd: directory, preserveOwner: false, strict: true, sync: true });
  return JSON.parse(readFileSync(join(directory, RECORD_FILE), 'utf8')) as ArchiveRecord;
}
