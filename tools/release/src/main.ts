// npm run release [-- --without-audit]: checks the clone, and writes all files of a release to dist. It uploads nothing.
// docs/contributing/releasing.md has the steps.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { archiveDockerBuildContext, archiveHelmChart } from './containers.js';
import {
  checkNativeDependencies,
  clientPackageContents,
  missingAddonTool,
  type PackageContents,
  packNpmTarball,
  prebuildAddons,
  programPackageContents,
  SBOM_PATH,
  thirdPartyComponentsOf,
} from './package/index.js';
import {
  OUTPUT_DIRECTORY,
  REPOSITORY_ROOT,
  ReleaseError,
  readManifest,
  readText,
  runAndCaptureStdout,
  runMain,
} from './project.js';
import { checkNpmAudit } from './third-party/index.js';
import { releaseNotes, versionMismatches } from './versions.js';

await runMain(async () => {
  const withoutAudit = parseArgs({ options: { 'without-audit': { type: 'boolean' } } }).values['without-audit'];
  const { version } = readManifest('.');
  // A release that fails must not leave the files of an earlier one.
  rmSync(OUTPUT_DIRECTORY, { recursive: true, force: true });
  const notes = checkClone(version);
  const missing = missingAddonTool();
  if (missing !== undefined) throw new ReleaseError(`A release needs the prebuilt addons, but ${missing}`);
  const program = await programPackageContents(prebuildAddons());
  const client = clientPackageContents();
  if (!withoutAudit) audit([program, client]);

  const programTarball = packWithSbom(program);
  const clientTarball = packWithSbom(client);
  checkNativeDependencies([programTarball, clientTarball]);
  archiveDockerBuildContext(programTarball, join(OUTPUT_DIRECTORY, `rfs-image-context-${version}.tar.gz`));
  archiveHelmChart(join(OUTPUT_DIRECTORY, `rfs-${version}.tgz`));
  writeFileSync(join(OUTPUT_DIRECTORY, 'RELEASE-NOTES.md'), notes);
  const sums = readdirSync(OUTPUT_DIRECTORY).map((file) => `${sha256(join(OUTPUT_DIRECTORY, file))}  ${file}\n`);
  writeFileSync(join(OUTPUT_DIRECTORY, 'SHA256SUMS'), sums.join(''));

  const publish = [programTarball, clientTarball]
    .map((path) => `npm publish ./${relative(REPOSITORY_ROOT, path)}`)
    .join(' && ');
  process.stdout.write(`${OUTPUT_DIRECTORY} has:\n${sums.join('')}
This command publishes the release. The workflow then tests, audits, builds and uploads it:
    git tag v${version} && git push origin v${version}
${withoutAudit ? 'NOT AUDITED: do not publish these files by hand.' : `Or only the npm packages, without provenance:\n    ${publish}`}\n`);
});

/**
 * Checks that everything is committed and has one version, and that no other commit has its tag.
 * Returns the release notes.
 */
function checkClone(version: string): string {
  const faults = versionMismatches(version, readText);
  const changes = runAndCaptureStdout('git', ['status', '--porcelain']);
  if (changes !== '') faults.push(`These files are not committed. Commit or remove them:\n${changes.trimEnd()}`);
  const tags = (...filter: string[]): string => runAndCaptureStdout('git', ['tag', '--list', `v${version}`, ...filter]);
  if (tags() !== tags('--points-at', 'HEAD'))
    faults.push(`The tag v${version} is on another commit. Set a new version.`);
  const notes = releaseNotes(version, readText('CHANGELOG.md'));
  if (notes === undefined) faults.push(`The first section of CHANGELOG.md must have the heading "## ${version}".`);
  if (notes === undefined || faults.length > 0) throw new ReleaseError(faults.join('\n'));
  return notes;
}

function audit(packages: readonly PackageContents[]): void {
  // Settings of the user could leave packages out. Offline, npm would report no findings.
  const args = ['audit', '--json', '--no-offline', '--include=dev', '--include=optional'];
  // The exit code is 1 for findings of any package, so only the report counts.
  const { stdout } = spawnSync('npm', args, { cwd: REPOSITORY_ROOT, encoding: 'utf8' });
  checkNpmAudit(JSON.parse(stdout), packages.flatMap(thirdPartyComponentsOf), readText('SECURITY.md'));
}

/** Returns the path of the tarball. The SBOM beside it is a copy of the one inside. */
function packWithSbom(contents: PackageContents): string {
  const tarball = packNpmTarball(contents, OUTPUT_DIRECTORY);
  writeFileSync(
    tarball.replace(/tgz$/, 'cdx.json'),
    runAndCaptureStdout('tar', ['-xzOf', tarball, `package/${SBOM_PATH}`]),
  );
  return tarball;
}

function sha256(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
