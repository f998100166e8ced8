import { readdir, readFile, stat } from 'node:fs/promises';

/** The time for which one resource of a machine was busy. It grows by 1 each second while the resource is saturated. */
export interface ResourceBusyTime {
  readonly resource: 'cores' | 'disk' | 'network';
  /** Empty for the cores, else such as `sda` or `eth0 sending`. */
  readonly device: string;
  readonly seconds: number;
}

/** USER_HZ */
const TICKS_PER_SECOND = 100;
/** The columns user, nice, system, irq, softirq and steal of /proc/stat. */
const BUSY_COLUMNS = [1, 2, 3, 6, 7, 8];
/** The column io_ticks of a block device's statistics, in ms. */
const IO_TICKS = 9;
const BYTES_PER_MEGABIT = 125_000;

/** The load of this machine as Linux reports it. Unavailable values are omitted; on other systems, all are. */
export class MachineLoad {
  private readonly directories: () => readonly string[];
  /** The place in /sys of each directory's disk. It is looked up once and never awaited, because a disk may hang. */
  private readonly disks = new Map<string, string | undefined>();

  /** @param directories those whose disks matter */
  constructor(directories: () => readonly string[] = () => []) {
    this.directories = directories;
    this.diskPaths();
  }

  async busyTimes(): Promise<ResourceBusyTime[]> {
    const links = await readdir('/sys/class/net').catch(() => []);
    const all = await Promise.all([coreTimes(), ...this.diskPaths().map(diskTimes), ...links.map(linkTimes)]);
    return all.flat().filter(({ seconds }) => Number.isFinite(seconds));
  }

  private diskPaths(): string[] {
    const paths = this.directories().map((directory) => {
      if (!this.disks.has(directory)) void this.findDisk(directory);
      return this.disks.get(directory);
    });
    return [...new Set(paths)].filter((path) => path !== undefined);
  }

  private async findDisk(directory: string): Promise<void> {
    this.disks.set(directory, undefined);
    const found = await stat(directory).catch(() => undefined);
    if (found === undefined) return;
    const [major, minor] = [(found.dev >>> 8) & 0xfff, (found.dev & 0xff) | ((found.dev >>> 12) & 0xfff00)];
    this.disks.set(directory, `/sys/dev/block/${major}:${minor}`);
  }
}

function readOrEmpty(path: string): Promise<string> {
  return readFile(path, 'latin1').catch(() => '');
}

/** The average over the cores on which this process may run. */
async function coreTimes(): Promise<ResourceBusyTime[]> {
  const [times, status] = await Promise.all([readOrEmpty('/proc/stat'), readOrEmpty('/proc/self/status')]);
  const allowed = (/^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1] ?? '').split(',').map((range) => range.split('-'));
  const cores = [...times.matchAll(/^cpu(\d.*)$/gm)]
    .map(([, line = '']) => line.split(' ').map(Number))
    .filter(([core = 0]) => allowed.some(([first, last = first]) => Number(first) <= core && core <= Number(last)));
  const ticks = cores.flatMap((core) => BUSY_COLUMNS.map((at) => core[at] ?? 0)).reduce((sum, each) => sum + each, 0);
  return [{ resource: 'cores', device: '', seconds: ticks / TICKS_PER_SECOND / cores.length }];
}

async function diskTimes(path: string): Promise<ResourceBusyTime[]> {
  const [statistics, names] = await Promise.all([readOrEmpty(`${path}/stat`), readOrEmpty(`${path}/uevent`)]);
  const device = /^DEVNAME=(.*)$/m.exec(names)?.[1] ?? path;
  return [{ resource: 'disk', device, seconds: Number(statistics.trim().split(/\s+/)[IO_TICKS]) / 1000 }];
}

/** The time that the link's bytes have taken at its speed. Many virtual links have no speed. */
async function linkTimes(name: string): Promise<ResourceBusyTime[]> {
  const read = async (file: string): Promise<number> =>
    Number.parseInt(await readOrEmpty(`/sys/class/net/${name}/${file}`), 10);
  const bytesPerSecond = (await read('speed')) * BYTES_PER_MEGABIT;
  if (!(bytesPerSecond > 0)) return [];
  return [
    { resource: 'network', device: `${name} sending`, seconds: (await read('statistics/tx_bytes')) / bytesPerSecond },
    { resource: 'network', device: `${name} receiving`, seconds: (await read('statistics/rx_bytes')) / bytesPerSecond },
  ];
}
