import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Random } from '@rfs/base/env';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { isProcessAlive, killHard, resumeProcess, runRfs, suspendProcess, until } from '../cluster/index.js';
import { assertSameBytes, pick } from './model.js';
import type { MixedWorkloadContext } from './run.js';

/** The shutdown ioctl of ext4 and XFS, with NOLOGFLUSH: nothing more reaches the devices, neither data nor the journal. */
const SHUT_DOWN = `import fcntl, os, struct, sys
for path in sys.argv[1:]: fcntl.ioctl(os.open(path, os.O_RDONLY), 0x8004587d, struct.pack('I', 2))`;

/** Who loses power. */
const SCOPES = ['all daemons', 'all daemons', 'all datanodes', 'some daemons'] as const;

/**
 * Cuts the power of daemons whose directories are file systems on loop devices, which workload.sh has mounted. The
 * clients keep running, as on other machines.
 */
export class PowerCutInjector {
  private readonly run: MixedWorkloadContext;
  private readonly random: Random;
  /** The process of `rfs up`, which restarts the daemons. */
  private readonly supervisorPid: number;

  constructor(run: MixedWorkloadContext, random: Random, supervisorPid: number) {
    this.run = run;
    this.random = random;
    this.supervisorPid = supervisorPid;
  }

  /** Cuts the power, and brings the cluster back as an operator would, up to the end of safe mode. */
  async cut(): Promise<void> {
    const { run, random } = this;
    const { namenodes, datanodes } = run.daemons;
    const scope = pick(random, SCOPES);
    const victims = [...(scope === 'all datanodes' ? [] : namenodes), ...datanodes].filter(
      () => scope !== 'some daemons' || random.below(2) === 0,
    );
    run.isAfterPowerCut = true;
    suspendProcess(this.supervisorPid);
    try {
      for (const { pid } of victims) suspendProcess(pid);
      execFileSync('python3', ['-c', SHUT_DOWN, ...victims.map(({ dir }) => dir)]);
      for (const { pid } of victims) killHard(pid);
      run.note(`power cut of ${scope}`, victims.map(({ id }) => id).join(' '));
      await until('the daemons have exited', () => !victims.some(({ pid }) => isProcessAlive(pid)));
      for (const { dir } of victims) await this.reboot(dir);
    } finally {
      resumeProcess(this.supervisorPid);
    }
    await this.awaitDaemons(victims.map(({ pid }) => pid));
    await run.eventually(async () => {
      await runRfs(['dfsadmin', '-safemode', 'leave']);
      return (await run.dfs.safeMode(SafeModeActionProto.SAFEMODE_GET)) ? 'the cluster is in safe mode' : undefined;
    });
  }

  /** Checks all files when no client writes any more, and takes what is left into the model. Throws a WorkloadCheckError. */
  async check(): Promise<void> {
    const { run } = this;
    const { model, interrupted } = run;
    await this.checkClosedFiles();
    await this.salvage();
    run.isAfterPowerCut = false;
    run.interrupted = undefined;
    await run.awaitTruncate();
    if (interrupted !== undefined) {
      const { path, whole, durableBytes } = interrupted;
      const got = await this.recovered(path);
      const before = model.files.get(path);
      const isUnchanged = got === undefined ? before === undefined : before?.equals(got) === true;
      if (!isUnchanged || (got?.length ?? 0) < durableBytes) {
        assertSameBytes(
          'an interrupted write',
          path,
          got ?? Buffer.alloc(0),
          whole.subarray(0, Math.max(durableBytes, got?.length ?? 0)),
        );
      }
      if (got !== undefined) model.files.set(path, got);
    }
    for (const path of model.current)
      assertSameBytes('a read after a salvage', path, await run.read(path), model.bytesOf(path));
  }

  private async reboot(directory: string): Promise<void> {
    await until(`${directory} is unmounted`, () => spawnSync('umount', [directory]).status === 0);
    execFileSync('mount', ['-o', 'loop', join(this.run.directory, '../disks', basename(directory)), directory]);
    // The kernel's boot id stays the same, so the recorded one is changed.
    for (const volume of ['data', 'archive']) {
      const bootFile = join(directory, volume, 'current/rfs-boot-id');
      if (existsSync(bootFile)) writeFileSync(bootFile, 'an earlier boot');
    }
  }

  /** Waits until the daemons have replaced these processes, and each datanode has reported since. */
  private awaitDaemons(formerPids: readonly number[]): Promise<void> {
    const { run } = this;
    const [sinceMs, before] = [Date.now(), run.daemons.datanodes];
    const restarted = before.filter(({ pid }) => pid === 0 || formerPids.includes(pid));
    return run.eventually(async () => {
      const { namenodes, datanodes } = run.daemons;
      const down = [...namenodes, ...datanodes].find(({ pid }) => pid === 0 || formerPids.includes(pid));
      if (down !== undefined) return `${down.id} is not restarted`;
      const reports = await run.dfs.datanodeReport();
      const silent = datanodes.find(({ id, data }) => {
        const reportedMs = reports.find((each) => data.endsWith(`:${each.id.xferPort}`))?.lastBlockReportTime ?? 0;
        return reportedMs <= (restarted.some((each) => each.id === id) ? sinceMs : 0);
      });
      return silent && `${silent.id} has not reported`;
    });
  }

  /** Each closed file must become readable without any repair by the operator. */
  private async checkClosedFiles(): Promise<void> {
    const { run } = this;
    for (const [path, wanted] of run.model.files) {
      if (wanted.length === 0 || path === run.interrupted?.path) continue;
      const got = Buffer.alloc(wanted.length);
      await run.eventually(async () => {
        const count = await (await run.dfs.open(path)).read(0, got);
        return count === got.length ? undefined : `${path} has ${count} of ${got.length} bytes`;
      });
      assertSameBytes('a read after a power cut', path, got, wanted);
    }
  }

  /** Runs `rfs fsck -salvage`. It is repeated if a tiering rule gets in its way. */
  private async salvage(): Promise<void> {
    await this.run.eventually(async () => {
      await this.run.dfs.delete('/lost+found', true);
      const { code, out, err } = await runRfs(['fsck', '/', '-salvage', '--json']);
      if (out === '') return err;
      const { skipped } = JSON.parse(out) as { skipped: { path: string }[] };
      for (const { path } of skipped) await runRfs(['debug', 'recoverLease', '-path', path]);
      return code === 0 ? undefined : out;
    });
  }

  /** The content of a file after its lease recovery; undefined if it does not exist. */
  private async recovered(path: string): Promise<Buffer | undefined> {
    const { run } = this;
    if ((await run.dfs.getFileInfo(path)) === undefined) return undefined;
    await run.recoverLease(path);
    await this.salvage();
    return run.read(path);
  }
}
