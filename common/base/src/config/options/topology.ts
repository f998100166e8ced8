import { option, optional } from '../option.js';
import { choice, integer, text } from '../types.js';

/** Settings for rack awareness. */
export const topologyOptions = {
  topologyMapping: option({
    key: 'net.topology.node.switch.mapping.impl',
    type: {
      expects: 'org.apache.hadoop.net.ScriptBasedMapping or org.apache.hadoop.net.TableMapping',
      parse: (value) =>
        choice('ScriptBasedMapping', 'TableMapping').parse(value.replace(/^org\.apache\.hadoop\.net\./, '')),
    },
    default: 'org.apache.hadoop.net.ScriptBasedMapping',
    help: 'How hosts are mapped to racks: with a script or with a table.',
  }),
  topologyScript: optional({
    key: 'net.topology.script.file.name',
    type: text(),
    help: 'A script that takes hosts as arguments and prints their racks. If unset, all hosts are in /default-rack.',
  }),
  topologyScriptArguments: option({
    key: 'net.topology.script.number.args',
    type: integer(1),
    default: '100',
    help: 'Maximum number of hosts per invocation of the topology script.',
  }),
  topologyTable: optional({
    key: 'net.topology.table.file.name',
    type: text(),
    help: 'A file for TableMapping. Each line has a host and its rack.',
  }),
};
