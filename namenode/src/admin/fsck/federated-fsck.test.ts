import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runFederatedFsck } from './federated-fsck.js';
import { FSCK_PARTIAL_RESULT_FORMATTER, type FsckResult } from './formatters.js';
import { parseFsckOptions } from './options.js';

type Reply = (nameservice: number, cookie: number) => FsckResult | undefined;

/** The end of a check in which the first and the last of three nameservices take part. */
async function endOf(query: string, reply: Reply): Promise<FsckResult> {
  let text = '';
  const write = (more: string): boolean => {
    text += more;
    return true;
  };
  async function* request(nameservice: number, { startblockafter }: Readonly<Record<string, string>>) {
    const result = reply(nameservice, Number(startblockafter));
    if (result !== undefined) yield Buffer.from(FSCK_PARTIAL_RESULT_FORMATTER.formatResult(result));
  }
  const output = { write, onceReady: () => undefined, end: () => undefined, closed: false };
  await runFederatedFsck(
    { numbers: [0, 1, 2], owners: () => [0, 2], request },
    parseFsckOptions(new URLSearchParams(query)),
    FSCK_PARTIAL_RESULT_FORMATTER,
    output,
  );
  return JSON.parse(text);
}

test('the corrupt file listing pages through all nameservices with a single numeric cookie', async () => {
  const onePerPage: Reply = (nameservice, slot) => ({
    kind: 'corrupt',
    page: { files: slot < 2 ? [`${nameservice}.${slot}`] : [], cookie: String(slot + 1) },
  });
  const found: string[] = [];
  for (let cookie = '0'; ;) {
    const result = await endOf(`listcorruptfileblocks&startblockafter=${cookie}`, onePerPage);
    assert.equal(result.kind, 'corrupt');
    if (result.page.files.length === 0) break;
    found.push(...result.page.files);
    cookie = result.page.cookie;
  }
  assert.deepEqual(found, ['0.0', '0.1', '2.0', '2.1']);
});

test('a federated fsck fails if the check of one nameservice fails or is interrupted', async () => {
  for (const last of [{ kind: 'failed', message: 'no' } as const, undefined]) {
    const result = await endOf('blockId=blk_1', (nameservice) =>
      nameservice === 0 ? { kind: 'blocks', texts: [null] } : last,
    );
    assert.equal(result.kind, 'failed');
  }
});
