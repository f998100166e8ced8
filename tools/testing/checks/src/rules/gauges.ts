import { createFinding, type Finding, type Project } from './finding.js';

/** The directories that make JMX beans. */
const BEANS = /^(?:common\/base\/src\/jmx|\w+\/src\/endpoints)\/(?!.*\.(?:test|fixture)\.ts$)/;
/** The names of attributes begin with a capital letter. */
const CONSTANT =
  /\b([A-Z]\w*[a-z]\w*): (?:java(?:Double|Float)\()?(?:-?\d[\d._]*|true|false|null|\[\]|[A-Z][A-Z_]+)\)?(?=,|\s*\})/g;

/** JMX attributes whose value is a literal or a named constant. An alert on such an attribute can never fire. */
export function findConstantJmxGauges({ files }: Project): Finding[] {
  return files
    .filter(({ path }) => BEANS.test(path))
    .flatMap((file) =>
      [...file.code.matchAll(CONSTANT)].map((match) =>
        createFinding(
          'gauges',
          file,
          match.index,
          `gives the JMX attribute ${match[1]} a constant`,
          'measure it or leave it out',
        ),
      ),
    );
}
