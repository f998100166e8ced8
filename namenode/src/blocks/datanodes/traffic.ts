/** The data rates of a datanode, calculated from the totals in two heartbeats. */
export class DatanodeTrafficRates {
  /** Undefined until there were two heartbeats with totals. */
  readBytesPerSecond: number | undefined;
  writtenBytesPerSecond: number | undefined;
  private readBytes = 0;
  private writtenBytes = 0;
  private notedMs = 0;

  /** @param nowMs monotonic time */
  record(readBytes: number | undefined, writtenBytes: number | undefined, nowMs: number): void {
    if (readBytes === undefined || writtenBytes === undefined) return;
    const seconds = (nowMs - this.notedMs) / 1000;
    // If the totals are lower than before, the datanode was restarted.
    if (this.notedMs > 0 && seconds > 0 && readBytes >= this.readBytes && writtenBytes >= this.writtenBytes) {
      this.readBytesPerSecond = (readBytes - this.readBytes) / seconds;
      this.writtenBytesPerSecond = (writtenBytes - this.writtenBytes) / seconds;
    }
    this.readBytes = readBytes;
    this.writtenBytes = writtenBytes;
    this.notedMs = nowMs;
  }
}
