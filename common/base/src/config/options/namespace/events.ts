import { option } from '../../option.js';
import { duration, integer, size } from '../../types.js';

/** Settings of the events about changes of the namespace. */
export const eventOptions = {
  retainedEventBytes: option({
    key: 'rfs.events.retained.bytes',
    type: size(0),
    default: '512m',
    help:
      'Maximum size of the retained namespace change events. An event takes about 40 bytes. Events are part of the ' +
      'state that a new namenode fetches.',
  }),
  retainedEventMs: option({
    key: 'rfs.events.retained.age',
    type: duration('ms'),
    default: '7d',
    help: 'Maximum age of the retained change events.',
  }),
  eventsPerCall: option({
    key: 'dfs.namenode.inotify.max.events.per.rpc',
    type: integer(1),
    default: '1000',
    help: "Maximum number of events in one response to Hadoop's inotify client; capped at 10,000.",
  }),
};
