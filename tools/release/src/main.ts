// npm run release [-- --without-audit]: checks the clone, and writes all files of a release to dist. It uploads nothing.
// docs/guides/development/releasing.md has the steps.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { archiveChart, archiveImageContext } from './containers.js';
import {
  type Contents,
  clientContents,
  componentsOf,
  missingAddonTool,
  pack,
  prebuildAddons,
  programContents,
  SBOM,
} from './package/index.js';
import { OUTPUT, ReleaseError, ROOT, readManifest, readText, run, runProgram } from './project.js';
import { checkAudit } from './third-party/index.js';
import { releaseNotes, versionMismatches } from './versions.js';

await runProgram(async () => {
  const withoutAudit = parseArgs({ options: { 'without-audit': { type: 'boolean' } } }).values['without-audit'];
  const { version } = readManifest('.');
  // A release that fails must not leave the files of an earlier one.
  rmSync(OUTPUT, { recursive: true, force: true });
  const notes = checkClone(version);
  const missing = missingAddonTool();
  if (missing !== undefined) throw new ReleaseError(`A release needs the prebuilt addons, but ${missing}`);
  const program = await programContents(prebuildAddons());
  const client = clientContents();
  if (!withoutAudit) audit([program, client]);

  const programTarball = packWithSbom(program);
  const clientTarball = packWithSbom(client);
  archiveImageContext(programTarball, join(OUTPUT, `rfs-image-context-${version}.tar.gz`));
  archiveChart(join(OUTPUT, `rfs-${version}.tgz`));
  writeFileSync(join(OUTPUT, 'RELEASE-NOTES.md'), notes);
  const sums = readdirSync(OUTPUT).map((file) => `${sha256(join(OUTPUT, file))}  ${file}\n`);
  writeFileSync(join(OUTPUT, 'SHA256SUMS'), sums.join(''));

  const publish = [programTarball, clientTarball].map((path) => `npm publish ./${relative(ROOT, path)}`).join(' && ');
  process.stdout.write(`${OUTPUT} has:\n${sums.join('')}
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
  const changes = run('git', ['status', '--porcelain']);
  if (changes !== '') faults.push(`These files are not committed. Commit or remove them:\n${changes.trimEnd()}`);
  const tags = (...filter: string[]): string => run('git', ['tag', '--list', `v${version}`, ...filter]);
  if (tags() !== tags('--points-at', 'HEAD'))
    faults.push(`The tag v${version} is on another commit. Set a new version.`);
  const notes = releaseNotes(version, readText('CHANGELOG.md'));
  if (notes === undefined) faults.push(`The first section of CHANGELOG.md must have the heading "## ${version}".`);
  if (notes === undefined || faults.length > 0) throw new ReleaseError(faults.join('\n'));
  return notes;
}

function audit(packages: readonly Contents[]): void {
  // Settings of the user could leave packages out. Offline, npm would report no findings.
  const args = ['audit', '--json', '--no-offline', '--include=dev', '--include=optional'];
  // The exit code is 1 for findings of any package, so only the report counts.
  const { stdout } = spawnSync('npm', args, { cwd: ROOT, encoding: 'utf8' });
  checkAudit(JSON.parse(stdout), packages.flatMap(componentsOf), readText('SECURITY.md'));
}

/** Returns the path of the tarball. The SBOM beside it is a copy of the one inside. */
function packWithSbom(contents: Contents): string {
  const tarball = pack(contents, OUTPUT);
  writeFileSync(tarball.replace(/tgz$/, 'cdx.json'), run('tar', ['-xzOf', tarball, `package/${SBOM}`]));
  return tarball;
}

function sha256(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
