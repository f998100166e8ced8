import { jsonBoolean, jsonString, withJsonRootKey } from '../replies/index.js';

/** {"boolean":true} */
export const booleanReply = withJsonRootKey('boolean', jsonBoolean);
/** {"Path":"..."} */
export const pathReply = withJsonRootKey('Path', jsonString);
/** {"Location":"..."} */
export const locationReply = withJsonRootKey('Location', jsonString);

/** The defaults of PermissionParam. */
export const DEFAULT_DIRECTORY_MODE = 0o755;
export const DEFAULT_FILE_MODE = 0o644;
