import assert from 'node:assert/strict';
import { chromiumPath } from '@rfs/testing/browser';
import {
  type DaemonProcess,
  ProcessCluster,
  runRfsInProcess,
  STABLE_LEADER_ARGS,
  WAIT_TIMEOUT_MS,
} from '@rfs/testing/cluster';
import { type Browser, chromium, type Page } from 'playwright-core';

/** A superuser: the one who started the namenodes. */
const OPERATOR = process.env.USER ?? 'root';

/** A real cluster, by default of three namenodes and three datanodes, and a browser that shows its console. */
export class BrowserTestHarness {
  readonly cluster: ProcessCluster;
  readonly page: Page;
  /** What a reader would find in the browser's own console, and requests to places that are not of this cluster. */
  readonly complaints: string[] = [];
  /** Daemons that joined the cluster since it was started. They end with the stage. */
  readonly joined: DaemonProcess[] = [];
  private readonly browser: Browser;

  private constructor(cluster: ProcessCluster, browser: Browser, page: Page) {
    this.cluster = cluster;
    this.browser = browser;
    this.page = page;
    page.on('console', (message) => {
      const isExistenceCheck = message.location().url.includes('op=GETFILESTATUS') && message.text().includes('404');
      if (message.type() === 'error' && !isExistenceCheck) {
        this.complaints.push(`${message.text()} ${message.location().url}`);
      }
    });
    page.on('pageerror', (error) => this.complaints.push(String(error)));
    const { namenodes, datanodes } = cluster.description;
    const own = new Set([...namenodes, ...datanodes].map(({ http }) => http));
    page.on('request', (request) => {
      const { protocol, host } = new URL(request.url());
      if (protocol.startsWith('http') && !own.has(host)) this.complaints.push(`asked ${request.url()}`);
    });
  }

  /** @param words for `rfs up` */
  static async start(words = ['--namenodes', '3', '--datanodes', '3']): Promise<BrowserTestHarness> {
    const settings = [...STABLE_LEADER_ARGS, '-D', 'dfs.namenode.decommission.interval=1'];
    const cluster = await ProcessCluster.start(...words, ...settings);
    const browser = await chromium.launch({ executablePath: chromiumPath as string });
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, acceptDownloads: true });
    context.setDefaultTimeout(WAIT_TIMEOUT_MS);
    return new BrowserTestHarness(cluster, browser, await context.newPage());
  }

  async stop(): Promise<void> {
    await this.browser.close();
    for (const daemon of this.joined) await daemon.end('SIGKILL');
    await this.cluster.stop();
  }

  /** Shows a page of the console, by default as the operator. */
  async open(path: string, user = OPERATOR): Promise<void> {
    const url = new URL(path, this.cluster.description.webhdfs);
    url.searchParams.set('user.name', user);
    await this.page.goto(url.href);
  }

  /** Selects entries of the directory that is shown. */
  async select(...names: readonly string[]): Promise<void> {
    for (const name of names) await this.page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).click();
  }

  /** Takes the refused requests out of the complaints, and fails unless there were so many. */
  expectRefusals(count: number): void {
    const all = this.complaints.splice(0);
    const others = all.filter((text) => !/responded with a status of 40[034] /.test(text));
    this.complaints.push(...others);
    assert.equal(all.length - others.length, count, all.join('\n'));
  }

  /** Runs a command of rfs, which must succeed, and returns its output. */
  async rfs(...words: readonly string[]): Promise<string> {
    const { code, out, err } = await runRfsInProcess(words, { HADOOP_CONF_DIR: this.cluster.description.conf });
    assert.equal(code, 0, out + err);
    return out;
  }

  /** Asks WebHDFS beside the browser. */
  async hdfs(method: string, path: string, op: string, body?: Uint8Array<ArrayBuffer>): Promise<Response> {
    let url = `${this.cluster.description.webhdfs}/webhdfs/v1${path}?user.name=${OPERATOR}&op=${op}`;
    if (body !== undefined) {
      // Without a redirect, since a body is sent only once.
      const { Location } = (await (await fetch(`${url}&noredirect=true`, { method })).json()) as { Location: string };
      url = Location;
    }
    const answer = await fetch(url, { method, ...(body && { body }) });
    assert.ok(answer.ok, `${method} ${op} ${path}: ${answer.status}`);
    return answer;
  }

  /** Makes a file, beside the browser. */
  async put(path: string, content: string | Uint8Array<ArrayBuffer>): Promise<void> {
    const body = typeof content === 'string' ? new TextEncoder().encode(content) : content;
    await this.hdfs('PUT', path, 'CREATE&overwrite=true', body);
  }

  async read(path: string): Promise<Buffer> {
    return Buffer.from(await (await this.hdfs('GET', path, 'OPEN')).arrayBuffer());
  }

  /** The names in a directory. */
  async names(path: string): Promise<readonly string[]> {
    type Answer = { FileStatuses: { FileStatus: readonly { pathSuffix: string }[] } };
    const { FileStatuses } = (await (await this.hdfs('GET', path, 'LISTSTATUS')).json()) as Answer;
    return FileStatuses.FileStatus.map(({ pathSuffix }) => pathSuffix);
  }
}
