import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WebHdfsTransport, type WebHdfsTransportOptions } from './transport.js';

const DATANODES = ['a:1', 'b:1', 'c:1'];

/** Reads from a cluster whose namenode names an excluded datanode only when no other is left. */
async function readWithout(dead: readonly string[]): Promise<string> {
  const client = {
    urlOf: (_namenode: unknown, path: string) => new URL(path, 'http://namenode'),
    fetch: async ({ searchParams }: URL) => {
      const host = DATANODES.find((each) => !searchParams.get('excludedatanodes')?.split(',').includes(each));
      return Response.redirect(`http://${host ?? DATANODES[0]}/`, 307);
    },
    fetchWithoutLogin: async ({ host }: URL) => {
      if (dead.includes(host)) throw new TypeError('refused');
      return new Response(host);
    },
  };
  const calls = new WebHdfsTransport({ namenodes: [{}], client } as unknown as WebHdfsTransportOptions);
  return (await calls.fromDatanode('OPEN', '/f', (url) => calls.fetchData('GET', url))).text();
}

test('a read goes to another datanode when one does not answer, and fails when none does', async () => {
  assert.equal(await readWithout(['a:1', 'b:1']), 'c:1');
  await assert.rejects(readWithout(DATANODES), /no response from a:1/);
});
