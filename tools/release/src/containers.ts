import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gitHubRepository, REPOSITORY_ROOT, runAndCaptureStdout, withTemporaryDirectory } from './project.js';

/**
 * Writes the build context of the container image, for `docker build - < ARCHIVE`. It has the packed program, so the image
 * has the same files as the npm package.
 */
export function archiveDockerBuildContext(tarball: string, archive: string): void {
  withTemporaryDirectory((context) => {
    cpSync(join(REPOSITORY_ROOT, 'docker/Dockerfile'), join(context, 'Dockerfile'));
    cpSync(join(REPOSITORY_ROOT, 'docker/optimize-lmdb.sh'), join(context, 'docker/optimize-lmdb.sh'));
    cpSync(tarball, join(context, 'dist', basename(tarball)));
    runAndCaptureStdout('tar', ['-czf', archive, 'Dockerfile', 'docker', 'dist'], context);
  });
}

/** Writes the Helm chart, laid out as by `helm package`. On GitHub, its default image is the one that the workflow pushes. */
export function archiveHelmChart(archive: string): void {
  withTemporaryDirectory((directory) => {
    const chart = join(directory, 'rfs');
    cpSync(join(REPOSITORY_ROOT, 'docker/helm'), chart, { recursive: true });
    for (const file of ['LICENSE', 'NOTICE']) cpSync(join(REPOSITORY_ROOT, file), join(chart, file));
    const repository = gitHubRepository();
    if (repository !== undefined) {
      const values = join(chart, 'values.yaml');
      const image = `ghcr.io/${repository.toLowerCase()}`;
      writeFileSync(values, readFileSync(values, 'utf8').replace(/^( {2}repository:) rfs$/m, `$1 ${image}`));
    }
    runAndCaptureStdout('tar', ['-czf', archive, 'rfs'], directory);
  });
}
