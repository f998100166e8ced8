import { MAX_STORAGE_ID_LENGTH } from '@rfs/base/ids';
import { CommandKind, UpdateKnownStoragesCommand } from '../../generated/command.js';
import { command } from '../commands/command.js';
import { NO_INODE } from '../commands/footprint.js';
import { firstOf, range } from '../commands/ranges.js';
import { NOT_CACHED } from '../commands/replies.js';
import { updateKnownStorages } from '../known-storages.js';

/** The maximum number of storages in one command. */
export const MAX_UPDATED_STORAGES = 4096;

const countRange = range('number of storages', 0, MAX_UPDATED_STORAGES);
const idRange = range('length of a storage id', 1, MAX_STORAGE_ID_LENGTH);

export const knownStorageCommands = {
  // Safe mode does not prevent this command, because datanodes register during safe mode.
  [CommandKind.UPDATE_KNOWN_STORAGES]: command({
    codec: UpdateKnownStoragesCommand,
    ranges: ({ added, removedIds }) =>
      countRange(added.length + removedIds.length) ??
      firstOf(added, ({ storageId }) => idRange(storageId.length)) ??
      firstOf(removedIds, (storageId) => idRange(storageId.length)),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: ({ view }, update) => {
      view.changes++;
      updateKnownStorages(view.writer, update);
      return true;
    },
  }),
};
