/** What is recorded of a process, and where. */
export interface DiskRecordingOptions {
  /** The library made from `tools/testing/clients/disks/record_disk.c`. */
  readonly recorder: string;
  /**
   * The directory whose changes are recorded. It must exist already, so it is the parent of the directory that the process
   * creates.
   */
  readonly disk: string;
  readonly record: string;
  /** The process is killed after the record with this number. */
  readonly killAt?: number;
}

/** The environment variables for a process that is to be recorded. */
export function diskRecorderEnvironment({
  recorder,
  disk,
  record,
  killAt,
}: DiskRecordingOptions): Record<string, string> {
  return {
    LD_PRELOAD: recorder,
    RECORD_UNDER: disk,
    RECORD_TO: record,
    ...(killAt === undefined ? {} : { RECORD_KILL_AT: String(killAt) }),
    // The recorder sees only system calls. libuv must not use io_uring, which bypasses them.
    UV_USE_IO_URING: '0',
  };
}
