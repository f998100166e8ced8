import type { Feature } from '@rfs/cli/contract';

/** Migration from Apache HDFS, and rollback to it. */
export const migrationFeature: Feature = {
  commands: {
    adopt: {
      group: 'admin',
      stability: 'beta',
      summary: 'migrate from Apache HDFS: check, prepare, finalize',
      load: async () => (await import('./command/index.js')).adoptCommand,
    },
  },
  namenode: async () => (await import('./server/namenode.js')).migrationNamenodeFeature,
  namenodeFlags: {
    adopt: {
      help:
        'migrate the file system from the stopped Apache namenodes before starting, unless it is already migrated ' +
        '(docs/migrate/from-hdfs.md)',
      before: async (invocation) => (await import('./command/import.js')).adoptBeforeStart(invocation),
    },
    export: {
      help: 'instead of starting, write the namespace as an image from which an Apache namenode can start (rollback)',
      instead: async (invocation) => (await import('./command/export.js')).exportToApacheCommand(invocation),
    },
    force: { needs: 'export', help: 'proceed even if Apache HDFS may lose files or be unable to read them' },
    'dry-run': { needs: 'export', help: 'only rehearse the export, and report what would be lost' },
    json: { needs: 'export', help: 'print the report as JSON' },
    layout: {
      needs: 'export',
      takesValue: true,
      help: 'the layout version of the image, such as --layout=-67 for Hadoop 3.4; by default the one that was imported',
    },
  },
};
