import { defineOption } from '../../option.js';
import { byteSizeSetting, durationSetting, integerSetting } from '../../option-types.js';

/** Settings of the events about changes of the namespace. */
export const namespaceEventOptions = {
  retainedEventBytes: defineOption({
    key: 'rfs.events.retained.bytes',
    type: byteSizeSetting(0),
    default: '512m',
    help:
      'Maximum size of the retained namespace change events. An event takes about 40 bytes. Events are part of the ' +
      'state that a new namenode fetches.',
  }),
  retainedEventMs: defineOption({
    key: 'rfs.events.retained.age',
    type: durationSetting('ms'),
    default: '7d',
    help: 'Maximum age of the retained change events. Raise it if consumers of events can be down for longer.',
  }),
  eventsPerCall: defineOption({
    key: 'dfs.namenode.inotify.max.events.per.rpc',
    type: integerSetting(1),
    default: '1000',
    help: "Maximum number of events in one response to Hadoop's inotify client; capped at 10,000.",
  }),
};
