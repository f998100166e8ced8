import type { Feature } from '@rfs/cli/contract';

/** Migration from Apache HDFS, and rollback to it. */
export const migration: Feature = {
  commands: {
    adopt: {
      summary: 'move in from Apache HDFS: check, prepare, end the trial',
      load: async () => (await import('./command/index.js')).adopt,
    },
  },
  namenode: async () => (await import('./server/namenode.js')).namenode,
  namenodeFlags: {
    adopt: {
      help: "first take the filesystem over from Apache's stopped namenodes, unless that has happened (docs/guides/clusters/moving-in.md)",
      before: async (invocation) => (await import('./command/import.js')).adoptBeforeStart(invocation),
    },
    export: {
      help: "do not start; write the namespace as an image from which Apache's namenode starts",
      instead: async (invocation) => (await import('./command/export.js')).exportCommand(invocation),
    },
    force: { needs: 'export', help: 'go on although Apache may lose files, or be unable to read them' },
    'dry-run': { needs: 'export', help: 'only report what would be lost' },
    json: { needs: 'export', help: 'print the report as JSON' },
    layout: {
      needs: 'export',
      takesValue: true,
      help: 'the layout version of the image, such as --layout=-67 for Hadoop 3.4; by default the one that was imported',
    },
  },
};
