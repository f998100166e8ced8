export { APACHE_CLASSES, type Settings, startClient, writeConfiguration } from './cluster.js';
export { describeWork, HARD_DISK, ModelDisk } from './model-disk.js';
export { Testbed } from './testbed.js';
