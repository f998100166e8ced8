import { option } from '../../option.js';
import { duration, integer, size } from '../../types.js';

/** Settings of the events about changes of the namespace. */
export const eventOptions = {
  retainedEventBytes: option({
    key: 'rfs.events.retained.bytes',
    type: size(0),
    default: '512m',
    help:
      'How many bytes of events about changes of the namespace are kept. An event has about 40 bytes. They are a part ' +
      'of the state that a new namenode fetches.',
  }),
  retainedEventMs: option({
    key: 'rfs.events.retained.age',
    type: duration('ms'),
    default: '7d',
    help: 'Events older than this are deleted even if there is room for them.',
  }),
  eventsPerCall: option({
    key: 'dfs.namenode.inotify.max.events.per.rpc',
    type: integer(1),
    default: '1000',
    help: "After this many events, but at most 10,000, an answer for Hadoop's inotify client ends.",
  }),
};
