import { defineOption, defineOptionalOption } from '../option.js';
import { enumSetting, integerSetting, stringSetting } from '../option-types.js';

/** Settings for rack awareness. */
export const topologyOptions = {
  topologyMapping: defineOption({
    key: 'net.topology.node.switch.mapping.impl',
    type: {
      expects: 'org.apache.hadoop.net.ScriptBasedMapping or org.apache.hadoop.net.TableMapping',
      parse: (value) =>
        enumSetting('ScriptBasedMapping', 'TableMapping').parse(value.replace(/^org\.apache\.hadoop\.net\./, '')),
    },
    default: 'org.apache.hadoop.net.ScriptBasedMapping',
    help: 'How hosts are mapped to racks: with a script or with a table.',
  }),
  topologyScript: defineOptionalOption({
    key: 'net.topology.script.file.name',
    type: stringSetting(),
    help: 'A script that takes hosts as arguments and prints their racks. If unset, all hosts are in /default-rack.',
  }),
  topologyScriptArguments: defineOption({
    key: 'net.topology.script.number.args',
    type: integerSetting(1),
    default: '100',
    help: 'Maximum number of hosts per invocation of the topology script.',
  }),
  topologyTable: defineOptionalOption({
    key: 'net.topology.table.file.name',
    type: stringSetting(),
    help: 'A file for TableMapping. Each line has a host and its rack.',
  }),
};
