import { systemClock } from '@rfs/base/system';
import { S3_BUCKET, S3_PART, S3_UPLOAD_KEY, type S3Call, type S3Frames } from './s3-frames.js';
import { type Port, talk } from './talk.js';
import { httpRequest } from './web-frames.js';

const UPLOADS = 20;
const RESPONSE_TIMEOUT_MS = 30_000;
const IDLE_MS = 120_000;
const POLL_MS = 100;

/** Makes the bucket and the uploads that the frames name. Throws if the gateway refuses one of these requests. */
export async function fillBucket(port: Port, frames: S3Frames): Promise<void> {
  const ask = async (call: S3Call, content: Uint8Array = new Uint8Array(0)): Promise<string> => {
    const request = httpRequest([...frames.signed(call), 'connection: close'], 'sized', content);
    let answer = '';
    await talk(port, { pieces: [request], frames: 1, quietMs: RESPONSE_TIMEOUT_MS }, (bytes) => {
      answer += bytes.toString();
    });
    if (/^HTTP\/1.1 200|BucketAlreadyOwnedByYou/.test(answer)) return answer;
    throw new Error(`the S3 gateway answers ${call.method} ${call.path} with: ${answer}`);
  };
  const path = `/${S3_BUCKET}/${S3_UPLOAD_KEY}`;
  await ask({ method: 'PUT', path: `/${S3_BUCKET}` });
  for (let count = 0; count < UPLOADS; count++) {
    const [, uploadId = ''] =
      /<UploadId>([^<]*)/.exec(await ask({ method: 'POST', path, query: { uploads: '' } })) ?? [];
    await ask({ method: 'PUT', path, query: { uploadId, partNumber: '1' } }, S3_PART);
    frames.uploadIds.push(uploadId);
  }
}

/**
 * Waits until the gateway serves no request. It completes a write whose body has arrived, even if the client has left.
 * Throws if a request never ends.
 */
export async function untilIdle({ host, port }: Port): Promise<void> {
  const endMs = systemClock.monotonicMs() + IDLE_MS;
  for (;;) {
    const metrics = await (await fetch(`http://${host}:${port}/metrics`)).text();
    const running = /^rfs_s3_requests_running (\d+)$/m.exec(metrics)?.[1];
    if (running === '0') return;
    if (systemClock.monotonicMs() > endMs) throw new Error(`the S3 gateway still serves ${running} requests`);
    await new Promise<void>((resolve) => systemClock.setTimer(POLL_MS, resolve));
  }
}
