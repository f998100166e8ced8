// node_libraries.mjs LIBRARIES WORK: isomorphic-git, tar-fs and fast-glob work on a cluster with the repository WORK/origin.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { pipeline } from 'node:stream/promises';
import { connect } from 'rfs-hdfs-client';

const [libraries, work] = process.argv.slice(2);
const load = createRequire(`${libraries}/`);
const [git, http, tar, glob] = ['isomorphic-git', 'isomorphic-git/http/node', 'tar-fs', 'fast-glob'].map((name) =>
  load(name),
);
const origin = `${work}/origin`;
const fs = await connect();

// Git's smart HTTP protocol, for fetching only.
const server = createServer((request, response) => {
  const isFirst = request.method === 'GET';
  response.setHeader('Content-Type', `application/x-git-upload-pack-${isFirst ? 'advertisement' : 'result'}`);
  if (isFirst) response.write('001e# service=git-upload-pack\n0000');
  const child = spawn('git', ['upload-pack', '--stateless-rpc', ...(isFirst ? ['--advertise-refs'] : []), origin]);
  if (!isFirst) request.pipe(child.stdin);
  child.stdout.pipe(response);
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const repository = { fs, dir: '/clone' };
await git.clone({ ...repository, http, url: `http://127.0.0.1:${server.address().port}/origin` });
server.close();
await fs.appendFile('/clone/numbers', 'more\n');
const changed = (await git.statusMatrix(repository)).filter(([, head, tree]) => head !== tree);
assert.deepEqual(changed, [['numbers', 1, 2, 1]]);
await git.add({ ...repository, filepath: 'numbers' });
await git.commit({ ...repository, message: '4', author: { name: 'a', email: 'a@example.com' } });
console.log('ok isomorphic-git clones, finds a change and commits it');

await pipeline(tar.pack(origin, { ignore: (path) => path.endsWith('/.git') }), tar.extract('/extracted', { fs }));
await pipeline(tar.pack('/extracted', { fs }), tar.extract(`${work}/repacked`));

for (const options of [{}, { stats: true }, { onlyFiles: false }]) {
  const paths = async (more) =>
    (await glob(['**/*.ts', '*'], { ...options, ...more })).map((entry) => entry.path ?? entry).sort();
  const expected = await paths({ cwd: origin });
  assert.ok(expected.length > 20);
  assert.deepEqual(await paths({ cwd: '/extracted', fs }), expected);
}
assert.throws(() => glob.sync('*', { cwd: '/', fs }), { code: 'ENOTSUP' });
console.log('ok fast-glob finds the same files as on a local disk');
await fs.close();
