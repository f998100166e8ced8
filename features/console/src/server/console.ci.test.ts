import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killHard, ProcessCluster, STABLE_LEADER_ARGS, until } from '@rfs/testing/cluster';

const TIMEOUT_MS = 60_000;

interface Overview {
  readonly leader: string | null;
  readonly state: { readonly level: string; readonly sentences: readonly { readonly kind: string }[] };
}

/** Receives events from a namenode, as an open web page does. */
class OpenPage {
  latest: Overview | undefined;
  private readonly gone = new AbortController();

  constructor(web: string) {
    void this.listen(web).catch((error) => {
      if (!this.gone.signal.aborted) throw error;
    });
  }

  close(): void {
    this.gone.abort();
  }

  private async listen(web: string): Promise<void> {
    const { body } = await fetch(`http://${web}/api/v1/events`, { signal: this.gone.signal });
    let text = '';
    for await (const chunk of body as ReadableStream<Uint8Array>) {
      text += Buffer.from(chunk).toString();
      for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
        const data = /^event: overview\ndata: (.*)$/.exec(text.slice(0, end))?.[1];
        if (data !== undefined) this.latest = JSON.parse(data) as Overview;
        text = text.slice(end + 2);
      }
    }
  }
}

test('an open page is notified when the leader dies, and all its actions still work', async () => {
  const cluster = await ProcessCluster.start(
    '--namenodes',
    '3',
    '--datanodes',
    '2',
    '--no-restart',
    ...STABLE_LEADER_ARGS,
  );
  const { namenodes, datanodes } = cluster.description;
  const leader = namenodes.find(({ state }) => state === 'active');
  const follower = namenodes.find(({ state }) => state !== 'active');
  assert.ok(leader !== undefined && follower !== undefined);
  const page = new OpenPage(follower.http);
  const change = async (path: string, body: object): Promise<number> => {
    const headers = { 'content-type': 'application/json', 'x-xsrf-header': '1' };
    const user = encodeURIComponent(process.env.USER ?? 'root');
    const init = { method: 'POST', headers, body: JSON.stringify(body), signal: AbortSignal.timeout(TIMEOUT_MS) };
    return (await fetch(`http://${follower.http}/api/v1/${path}?user.name=${user}`, init)).status;
  };
  const stateOf = async (name: string): Promise<string | undefined> => {
    const answer = await fetch(`http://${follower.http}/api/v1/datanodes`);
    const all = ((await answer.json()) as { datanodes: readonly { name: string; admin: string }[] }).datanodes;
    return all.find((node) => node.name === name)?.admin;
  };
  try {
    await until('the page hears of the leader', () => page.latest?.leader === leader.id);
    const first = datanodes[0]?.data as string;
    assert.equal(await change('datanodes', { action: 'maintenance', datanodes: [first] }), 200);
    await until('a datanode rests', async () => (await stateOf(first)) === 'in-maintenance');

    killHard(leader.pid);
    await until('the page hears of it', () => page.latest?.leader !== leader.id);
    await until('another namenode leads', () => ![null, undefined, leader.id].includes(page.latest?.leader));
    const kinds = () => page.latest?.state.sentences.map(({ kind }) => kind) ?? [];
    await until('who is missing is told', () => kinds().includes('member-missing'));

    // The order is still in force under the new leader.
    assert.equal(await stateOf(first), 'in-maintenance');
    assert.equal(await change('datanodes', { action: 'recommission', datanodes: [first] }), 200);
    assert.equal(await stateOf(first), 'in-service');

    const balancer = async () => {
      const answer = await fetch(`http://${follower.http}/api/v1/balance`);
      return (await answer.json()) as { readonly running: boolean; readonly result: string | null };
    };
    assert.equal(await change('balance', { run: true }), 200);
    await until('the balancer ends', async () => !(await balancer()).running);
    assert.equal((await balancer()).result, 'The datanodes are balanced.');
  } finally {
    page.close();
    await cluster.stop();
  }
});
