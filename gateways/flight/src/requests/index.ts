export type { FilterCondition, FilterLiteral } from './filter.js';
export {
  type ColumnAndRowSelection,
  encodeFlightCommand,
  encodeTicket,
  type FilePartRequest,
  parseFlightDescriptor,
  parsePathBody,
  parseTicket,
  type TableRequest,
  toAbsolutePath,
} from './requests.js';
