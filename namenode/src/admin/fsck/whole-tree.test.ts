import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fsckOptions } from './options.js';
import { type Ending, PART_REPORT } from './report.js';
import { checkWholeTree } from './whole-tree.js';

type Reply = (nameservice: number, cookie: number) => Ending | undefined;

/** The end of a check in which the first and the last of three nameservices take part. */
async function endOf(query: string, reply: Reply): Promise<Ending> {
  let text = '';
  const write = (more: string): boolean => {
    text += more;
    return true;
  };
  async function* request(nameservice: number, { startblockafter }: Readonly<Record<string, string>>) {
    const ending = reply(nameservice, Number(startblockafter));
    if (ending !== undefined) yield Buffer.from(PART_REPORT.ending(ending));
  }
  const output = { write, onceReady: () => undefined, end: () => undefined, closed: false };
  await checkWholeTree(
    { numbers: [0, 1, 2], owners: () => [0, 2], request },
    fsckOptions(new URLSearchParams(query)),
    PART_REPORT,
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
  for (let cookie = '0'; ; ) {
    const ending = await endOf(`listcorruptfileblocks&startblockafter=${cookie}`, onePerPage);
    assert.equal(ending.kind, 'corrupt');
    if (ending.page.files.length === 0) break;
    found.push(...ending.page.files);
    cookie = ending.page.cookie;
  }
  assert.deepEqual(found, ['0.0', '0.1', '2.0', '2.1']);
});

test('a federated fsck fails if the check of one nameservice fails or is interrupted', async () => {
  for (const last of [{ kind: 'failed', message: 'no' } as const, undefined]) {
    const ending = await endOf('blockId=blk_1', (nameservice) =>
      nameservice === 0 ? { kind: 'blocks', texts: [null] } : last,
    );
    assert.equal(ending.kind, 'failed');
  }
});
