import { pause } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import { encodeHttpRequest } from './http-fuzzer.js';
import {
  FUZZ_S3_BUCKET,
  FUZZ_S3_PART_CONTENT,
  FUZZ_S3_UPLOAD_KEY,
  type S3Fuzzer,
  type UnsignedS3Request,
} from './s3-fuzzer.js';
import { sendFuzzConversation, type TcpAddress } from './send-conversation.js';

const UPLOADS = 20;
const RESPONSE_TIMEOUT_MS = 30_000;
const IDLE_MS = 120_000;
const POLL_MS = 100;

/** Makes the bucket and the uploads that the frames name. Throws if the gateway refuses one of these requests. */
export async function createFuzzBucketAndUploads(port: TcpAddress, frames: S3Fuzzer): Promise<void> {
  const send = async (call: UnsignedS3Request, content: Uint8Array = new Uint8Array(0)): Promise<string> => {
    const request = encodeHttpRequest([...frames.signed(call), 'connection: close'], 'sized', content);
    let answer = '';
    await sendFuzzConversation(port, { pieces: [request], frames: 1, quietMs: RESPONSE_TIMEOUT_MS }, (bytes) => {
      answer += bytes.toString();
    });
    if (/^HTTP\/1.1 200|BucketAlreadyOwnedByYou/.test(answer)) return answer;
    throw new Error(`the S3 gateway answers ${call.method} ${call.path} with: ${answer}`);
  };
  const path = `/${FUZZ_S3_BUCKET}/${FUZZ_S3_UPLOAD_KEY}`;
  await send({ method: 'PUT', path: `/${FUZZ_S3_BUCKET}` });
  for (let count = 0; count < UPLOADS; count++) {
    const [, uploadId = ''] =
      /<UploadId>([^<]*)/.exec(await send({ method: 'POST', path, query: { uploads: '' } })) ?? [];
    await send({ method: 'PUT', path, query: { uploadId, partNumber: '1' } }, FUZZ_S3_PART_CONTENT);
    frames.uploadIds.push(uploadId);
  }
}

/**
 * Waits until the gateway serves no request. It completes a write whose body has arrived, even if the client has left.
 * Throws if a request never ends.
 */
export async function waitForIdleGateway({ host, port }: TcpAddress): Promise<void> {
  const endMs = systemClock.monotonicMs() + IDLE_MS;
  for (;;) {
    const metrics = await (await fetch(`http://${host}:${port}/metrics`)).text();
    const running = /^rfs_s3_requests_running (\d+)$/m.exec(metrics)?.[1];
    if (running === '0') return;
    if (systemClock.monotonicMs() > endMs) throw new Error(`the S3 gateway still serves ${running} requests`);
    await pause(systemClock, POLL_MS);
  }
}
