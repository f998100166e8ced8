export {
  causeOf,
  codeOfJavaClass,
  defectRefusal,
  failure,
  failureFromRemote,
  type HdfsFailure,
  javaClassOf,
  retriable,
  rowOf,
  sendsElsewhere,
  superuserRefusal,
} from './convert.js';
export { type ExceptionCode, type ExceptionRow, exceptionTable, type RetryMeaning } from './table.js';
