import { type Config, datanodeOptions as options } from '@rfs/base/config';

export type ScanSettings = Readonly<ReturnType<typeof scanSettings>>;

/** Reads the settings of the block scanner and the directory scanner. */
export function scanSettings(config: Config) {
  return {
    periodMs: config.get(options.scanPeriodMs),
    bytesPerSecond: config.get(options.scanBytesPerSecond),
    cursorSaveMs: config.get(options.scanCursorSaveMs),
    directoryIntervalMs: config.get(options.directoryScanIntervalMs),
  };
}
