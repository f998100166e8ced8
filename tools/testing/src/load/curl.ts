import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** The words with which curl signs a request for S3. `key` is `ACCESS_KEY:SECRET_KEY`. */
export function curlS3SigningArgs(key: string): string[] {
  return ['--aws-sigv4', 'aws:amz:us-east-1:s3', '-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD', '--user', key];
}

/** The body of the answer. Throws if its status is an error. */
export async function curl(words: readonly string[], body?: Buffer): Promise<Buffer> {
  const upload = body === undefined ? [] : ['-H', 'Content-Type: application/octet-stream', '--data-binary', '@-'];
  const running = promisify(execFile)('curl', ['--silent', '--show-error', '--fail-with-body', ...upload, ...words], {
    encoding: 'buffer',
    maxBuffer: 2 ** 30,
  });
  running.child.stdin?.end(body);
  try {
    return (await running).stdout;
  } catch (error) {
    const { stdout, stderr } = error as { stdout: Buffer; stderr: Buffer };
    throw new Error(`${stderr} ${stdout.subarray(0, 400)}`.replaceAll('\n', ' '));
  }
}
