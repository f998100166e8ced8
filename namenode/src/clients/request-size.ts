import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';

/** Twice the longest path that can exist, which leaves room for `/.reserved/raw` and `/.snapshot/name`. */
const MAX_STRING_LENGTH = 32_768;
const MAX_LIST_LENGTH = 10_000;

/**
 * Refuses a request that contains an overlong string or list at any depth. The check is independent of the method, so
 * no call can be missed. Later code may therefore split, copy and log the request's content.
 * @param message a decoded request, or a nested message
 */
export function checkRequestSize(method: string, message: object): Failure | undefined {
  for (const field in message) {
    const value = (message as Record<string, unknown>)[field];
    if (typeof value !== 'string' && typeof value !== 'object') continue;
    const refusal = checkValue(method, field, value);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function checkValue(method: string, field: string, value: unknown): Failure | undefined {
  if (typeof value === 'string') {
    return value.length > MAX_STRING_LENGTH ? tooLong(method, field, `${MAX_STRING_LENGTH} characters`) : undefined;
  }
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return undefined;
  if (!Array.isArray(value)) return checkRequestSize(method, value);
  if (value.length > MAX_LIST_LENGTH) return tooLong(method, field, `${MAX_LIST_LENGTH} items`);
  for (const item of value) {
    const refusal = checkValue(method, field, item);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function tooLong(method: string, field: string, limit: string): Failure {
  return failure('IOException', `${method}: ${field} is too long.  Limit ${limit}.`);
}
