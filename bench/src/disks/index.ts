export { APACHE_MAIN_CLASSES, type HadoopSettings, startHadoopLoadClient, writeConfiguration } from './cluster.js';
export { EmulatedDisk, formatDiskCost, HARD_DISK_SPEED } from './emulated-disk.js';
export { hasExited, Testbed, waitForExit } from './testbed.js';
