#!/usr/bin/env node
// The topology script of the namenodes. For each IP address of a datanode, it prints the label RACK_LABEL of the pod's node.
// The API may not have the address of a new pod yet. Then it prints the default rack, and the namenode asks again.
import { get, podsOf } from './api.mjs';

const pods = await podsOf('datanode');
const racks = new Map();
for (const address of process.argv.slice(2)) {
  const node = pods.find(({ status }) => status.podIPs?.some(({ ip }) => ip === address))?.spec.nodeName;
  if (node !== undefined && !racks.has(node)) {
    racks.set(node, (await get(`/api/v1/nodes/${node}`)).metadata.labels?.[process.env.RACK_LABEL]);
  }
  process.stdout.write(`/${racks.get(node) ?? 'default-rack'}\n`);
}
