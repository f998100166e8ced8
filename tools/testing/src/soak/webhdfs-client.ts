/**
 * A small WebHDFS client, like one in a script: the namenode redirects to a datanode, which sends or receives the data.
 */
export class SoakWebHdfsClient {
  private readonly root: string;
  private readonly user: string;

  /** @param root http://host:port of a namenode */
  constructor(root: string, user: string) {
    this.root = `${root}/webhdfs/v1`;
    this.user = `user.name=${encodeURIComponent(user)}`;
  }

  /** CREATE or APPEND. */
  async write(method: 'PUT' | 'POST', path: string, options: string, body: Buffer): Promise<void> {
    const redirect = await fetch(`${this.root}${path}?${options}&${this.user}`, { method, redirect: 'manual' });
    const to = redirect.headers.get('location');
    if (to === null) throw new Error(`${method} ${path}: ${redirect.status} ${await redirect.text()}`);
    await redirect.arrayBuffer();
    const answer = await fetch(to, { method, body: new Uint8Array(body) });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
  }

  /** The bytes from `offset` on, as they arrive. */
  async *read(path: string, offset: number): AsyncGenerator<Uint8Array, void> {
    const answer = await fetch(`${this.root}${path}?op=OPEN&offset=${offset}&${this.user}`);
    if (!answer.ok || answer.body === null) throw new Error(`GET ${path}: ${answer.status} ${await answer.text()}`);
    yield* answer.body;
  }
}
