import { MAX_STORAGE_ID_LENGTH } from '@rfs/base/ids';
import { CommandKind, UpdateKnownStoragesCommand } from '../../generated/command.js';
import { defineCommand } from '../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../commands/footprint.js';
import { createRangeCheck, findFirstRefusal } from '../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../commands/reply-codecs.js';
import { updateKnownStorages } from '../known-storages.js';

/** The maximum number of storages in one command. */
export const MAX_STORAGES_PER_COMMAND = 4096;

const countRange = createRangeCheck('number of storages', 0, MAX_STORAGES_PER_COMMAND);
const idRange = createRangeCheck('length of a storage id', 1, MAX_STORAGE_ID_LENGTH);

export const knownStorageCommands = {
  // Safe mode does not prevent this command, because datanodes register during safe mode.
  [CommandKind.UPDATE_KNOWN_STORAGES]: defineCommand({
    codec: UpdateKnownStoragesCommand,
    ranges: ({ added, removedIds }) =>
      countRange(added.length + removedIds.length) ??
      findFirstRefusal(added, ({ storageId }) => idRange(storageId.length)) ??
      findFirstRefusal(removedIds, (storageId) => idRange(storageId.length)),
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: ({ view }, update) => {
      view.changes++;
      updateKnownStorages(view.writer, update);
      return true;
    },
  }),
};
