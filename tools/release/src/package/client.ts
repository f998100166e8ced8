import { join } from 'node:path';
import { REPOSITORY_ROOT, readManifest } from '../project.js';
import { type PackageContents, packedFiles } from './pack.js';

const WORKSPACE = 'client';

/** The package of the client: the files that its workspace names. */
export function clientPackageContents(): PackageContents {
  // The workspace is private, so that nobody publishes it without the notices.
  const { private: _, files: __, devDependencies: ___, ...manifest } = readManifest(WORKSPACE);
  return {
    manifest,
    copied: Object.fromEntries(
      packedFiles(join(REPOSITORY_ROOT, WORKSPACE)).map((path) => [path, join(WORKSPACE, path)]),
    ),
    generated: {},
    bundles: [WORKSPACE],
  };
}
