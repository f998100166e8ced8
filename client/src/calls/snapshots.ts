import type { SnapshotCalls } from '../api/index.js';
import type { Session } from '../session/index.js';

/** The implementation of SnapshotCalls. */
export function snapshotCalls(session: Session): SnapshotCalls {
  return {
    allowSnapshots: (directory, options) =>
      session.call('allowSnapshots', directory, options, (path, { snapshots }) => snapshots.allow(path)),
    disallowSnapshots: (directory, options) =>
      session.call('disallowSnapshots', directory, options, (path, { snapshots }) => snapshots.disallow(path)),
    createSnapshot: (directory, name, options) =>
      session.call('createSnapshot', directory, options, (path, { snapshots }) => snapshots.create(path, name)),
    renameSnapshot: (directory, oldName, newName, options) =>
      session.call('renameSnapshot', directory, options, (path, { snapshots }) =>
        snapshots.rename(path, oldName, newName),
      ),
    deleteSnapshot: (directory, name, options) =>
      session.call('deleteSnapshot', directory, options, (path, { snapshots }) => snapshots.remove(path, name)),
    snapshotDiff: (directory, from, to, options) =>
      session.call('snapshotDiff', directory, options, (path, { snapshots }) => snapshots.diff(path, from, to)),
  };
}
