import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  formatJson,
  gitHubRepository,
  type PackageManifest,
  REPOSITORY_ROOT,
  ReleaseError,
  readManifest,
  readText,
  runAndCaptureStdout,
  withTemporaryDirectory,
} from '../project.js';
import {
  billOfMaterials,
  bundledPackageDirectories,
  findThirdPartyComponents,
  type PackageLockEntries,
  type ThirdPartyComponent,
  thirdPartyNotices,
} from '../third-party/index.js';

/** What goes into an npm package, apart from the files that each of ours has. */
export interface PackageContents {
  /** The package.json that is published. */
  readonly manifest: PackageManifest;
  /** For each path in the package, the file or directory of the clone that is copied there. */
  readonly copied: Readonly<Record<string, string>>;
  /** For each path in the package, its content. */
  readonly generated: Readonly<Record<string, string | Uint8Array>>;
  /** The workspaces whose bundles are in the package. Each has esbuild's dist/metafile.json. */
  readonly bundles: readonly string[];
  /** The directories of the packages of others from which `copied` has files. */
  readonly vendored?: readonly string[];
}

/** The path of the SBOM in a package. */
export const SBOM_PATH = 'sbom.cdx.json';

/** Files of a build or of tests. A `.node` file of the clone would run only on systems like the one that has compiled it. */
const NOT_FOR_USERS = /\.(map|node|tsbuildinfo|log)$|\.(test|fixture|suite)\.|(^|\/)metafile\.json$/;

/** `packages` of the clone's package-lock.json. */
export const readPackageLock = (): PackageLockEntries => JSON.parse(readText('package-lock.json')).packages;

/**
 * The packages of others that users get with these contents.
 * @throws ReleaseError if a bundled one does not have the version of package-lock.json
 */
export function thirdPartyComponentsOf({ manifest, bundles, vendored = [] }: PackageContents): ThirdPartyComponent[] {
  const bundled = bundles.flatMap((workspace) =>
    bundledPackageDirectories(JSON.parse(readText(`${workspace}/dist/metafile.json`))),
  );
  const external = Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies });
  const components = findThirdPartyComponents(readPackageLock(), [...bundled, ...vendored], external);
  const stale = components.find((each) => each.bundled && readManifest(each.directory).version !== each.version);
  if (stale !== undefined) throw new ReleaseError(`${stale.directory} is not version ${stale.version}. Run npm ci.`);
  return components;
}

/**
 * Writes the tarball of a package, with LICENSE, NOTICE, THIRD-PARTY-NOTICES.txt and sbom.cdx.json. The clone must be built.
 * It stays as it is, because the package is put together in a temporary directory.
 * @returns the path of the tarball, NAME-VERSION.tgz in `directory`
 * @throws ReleaseError if a license is missing or not accepted, or the tarball would have a wrong file
 */
export function packNpmTarball(contents: PackageContents, directory: string): string {
  return withTemporaryDirectory((staged) => {
    stage(contents, staged);
    checkFiles(staged, contents);
    mkdirSync(directory, { recursive: true });
    return join(
      directory,
      runAndCaptureStdout('npm', ['pack', '--silent', '--pack-destination', directory], staged).trim(),
    );
  });
}

/** The paths of the files that `npm pack` takes from a directory, relative to it. */
export function packedFiles(directory: string): string[] {
  const report = runAndCaptureStdout('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], directory);
  const [{ files }] = Object.values(JSON.parse(report)) as [{ files: { path: string }[] }];
  return files.map(({ path }) => path);
}

function stage(contents: PackageContents, staged: string): void {
  const { manifest, copied, generated } = contents;
  const components = thirdPartyComponentsOf(contents);
  // npm accepts a provenance statement only if the package names the repository that has built it.
  const repository = gitHubRepository() && { type: 'git', url: `git+https://github.com/${gitHubRepository()}.git` };
  for (const [path, source] of Object.entries({ ...copied, LICENSE: 'LICENSE', NOTICE: 'NOTICE' })) {
    cpSync(join(REPOSITORY_ROOT, source), join(staged, path), { recursive: true });
  }
  const written = {
    ...generated,
    'package.json': formatJson({ ...manifest, repository }),
    'THIRD-PARTY-NOTICES.txt': thirdPartyNotices(manifest.name, components, REPOSITORY_ROOT),
    [SBOM_PATH]: formatJson(billOfMaterials(manifest, components)),
  };
  for (const [path, content] of Object.entries(written)) {
    mkdirSync(dirname(join(staged, path)), { recursive: true });
    writeFileSync(join(staged, path), content);
  }
  // The tarball keeps the modes. After a strict umask, the user of the container image could not read the program.
  runAndCaptureStdout('chmod', ['-R', 'a+rX', staged]);
}

function checkFiles(staged: string, { generated }: PackageContents): void {
  const packed = new Set(packedFiles(staged));
  for (const path of readdirSync(staged, { recursive: true, encoding: 'utf8' })) {
    if (statSync(join(staged, path)).isDirectory()) continue;
    if (!packed.has(path)) throw new ReleaseError(`npm would leave ${path} out of the package. Give it another name.`);
    if (NOT_FOR_USERS.test(path) && !(path in generated))
      throw new ReleaseError(`${path} does not belong in a package. Leave it out.`);
    if (readFileSync(join(staged, path)).includes(join(REPOSITORY_ROOT, 'node_modules'))) {
      throw new ReleaseError(
        `${path} has a path of this machine, ${REPOSITORY_ROOT}. Make the build write relative paths.`,
      );
    }
  }
}
