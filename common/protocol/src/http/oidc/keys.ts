import { type Clock, pause } from '@rfs/base/env';
import type { JWTVerifyGetKey } from 'jose';
import { type ProviderConnections, providerFetch } from './requests.js';

/** Anybody can send tokens that name unknown keys, so these cause at most one request in this time. */
const RELOAD_INTERVAL_MS = 1000;

/**
 * The public keys of a provider. A provider may sign with a new key at once, so a token with an unknown key is refused
 * only after the keys were requested again, later than the token arrived.
 */
export async function openProviderKeys(url: URL, http: ProviderConnections, clock: Clock): Promise<JWTVerifyGetKey> {
  const { createRemoteJWKSet, customFetch, errors } = await import('jose');
  const keys = createRemoteJWKSet(url, {
    [customFetch]: providerFetch(http),
    cooldownDuration: Number.POSITIVE_INFINITY,
  });
  let allowedAtMs = Number.NEGATIVE_INFINITY;
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<void> | undefined;
  const reload = async (): Promise<void> => {
    await running;
    const waitMs = allowedAtMs - clock.monotonicMs();
    if (waitMs > 0) await pause(clock, waitMs);
    next = undefined;
    allowedAtMs = clock.monotonicMs() + RELOAD_INTERVAL_MS;
    const request = keys.reload();
    running = Promise.allSettled([request]);
    return request;
  };
  return async (header, token) => {
    try {
      return await keys(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
      next ??= reload();
      await next;
      return keys(header, token);
    }
  };
}
