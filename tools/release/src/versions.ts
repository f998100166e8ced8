/** The files that repeat the version of package.json. The group of each pattern is the version. */
const PLACES: readonly (readonly [path: string, pattern: RegExp])[] = [
  ['package-lock.json', /"name": "rfs-hdfs(?:-client)?",\s+"version": "(.+)"/g],
  ['client/package.json', /"version": "(.+)"/g],
  ['common/base/src/metrics/version.ts', /RFS_VERSION = '(.+)'/g],
  // The chart takes the tag of the image from appVersion.
  ['docker/helm/Chart.yaml', /^(?:version|appVersion): (.+)/gm],
  ['docs/start/kubernetes.md', /\/rfs:(\S+)/g],
  ['docs/start/three-machines.md', /rfs-hdfs-(\S+)\.tgz/g],
];

/**
 * One sentence for each file that has another version, or none.
 * @param read returns the text of a file of the clone
 */
export function versionMismatches(version: string, read: (path: string) => string): string[] {
  return PLACES.flatMap(([path, pattern]) => {
    const found = [...read(path).matchAll(pattern)].map((match) => match[1]);
    if (found.length === 0) return [`${path} names no version. Correct it, or tools/release/src/versions.ts.`];
    const other = found.find((each) => each !== version);
    return other === undefined ? [] : [`${path} has the version ${other}. Write ${version}, as in package.json.`];
  });
}

/** The text below the first heading of the changelog. Undefined unless that heading is `## VERSION`, with or without a date. */
export function releaseNotes(version: string, changelog: string): string | undefined {
  const [heading = '', ...lines] = (changelog.split(/^## /m)[1] ?? '').split('\n');
  const isReleased = heading.replace(/\W+\d{4}-\d\d-\d\d\)?$/, '') === version;
  return isReleased ? `${lines.join('\n').trim()}\n` : undefined;
}
