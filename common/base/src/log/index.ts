export {
  type LogFields,
  type Logger,
  type LogLevel,
  type LogOptions,
  openLog,
  type ProcessLog,
  silentLogger,
} from './logger.js';
export { RollingFileAppender, type RollingFileAppenderOptions } from './rolling-file.js';
