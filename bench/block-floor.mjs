// What a replica of 4 KB must cost in Node.js: the steps of HDFS's write pipeline and no others, through three processes.
// A connection for each hop, a setup round trip, one packet and the empty last one, two files that are created, written, closed and renamed.
//   node block-floor.mjs [FILES]
import { fork } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';

const [files = '4000', next] = process.argv.slice(2);
const call = (name) => promisify(fs[name]);
const [open, write, close, rename] = ['open', 'writev', 'close', 'rename'].map(call);
const [HEADER, PACKET, LAST, ACK] = [200, 4096 + 64, 32, 16];

function reader(socket) {
  let have = Buffer.alloc(0),
    wake;
  socket.on('data', (data) => {
    have = have.length ? Buffer.concat([have, data]) : data;
    wake?.();
  });
  return async (n) => {
    while (have.length < n)
      await new Promise((resolve) => {
        wake = resolve;
      });
    const part = have.subarray(0, n);
    have = have.subarray(n);
    return part;
  };
}
const connect = (port) => {
  const socket = net.connect({ port, host: '127.0.0.1', noDelay: true });
  return [socket, reader(socket)];
};

if (process.send) {
  const dir = fs.mkdtempSync(`${tmpdir()}/floor-`);
  fs.mkdirSync(`${dir}/rbw`);
  fs.mkdirSync(`${dir}/finalized`);
  let id = 0;
  const server = net
    .createServer({ noDelay: true }, async (socket) => {
      const read = reader(socket),
        header = await read(HEADER),
        names = [`blk_${++id}`, `blk_${id}.meta`];
      const [down, readDown] = +next ? connect(+next) : [];
      const pass = async (bytes, work) => {
        down?.write(bytes);
        const done = await work();
        socket.write(down ? await readDown(ACK) : Buffer.alloc(ACK));
        return done;
      };
      const fds = await pass(header, () => Promise.all(names.map((name) => open(`${dir}/rbw/${name}`, 'wx'))));
      const packet = await read(PACKET);
      await pass(packet, () =>
        Promise.all([write(fds[0], [packet.subarray(64)]), write(fds[1], [packet.subarray(32, 64)])]),
      );
      await pass(await read(LAST), () =>
        Promise.all(
          names.map(async (name, i) => {
            await close(fds[i]);
            await rename(`${dir}/rbw/${name}`, `${dir}/finalized/${name}`);
          }),
        ),
      );
      down?.destroy();
      socket.end();
    })
    .listen(0, '127.0.0.1', () => process.send(server.address().port));
  process
    .on('message', () => process.send(process.cpuUsage()))
    .on('disconnect', () => {
      fs.rmSync(dir, { recursive: true });
      process.exit();
    });
} else {
  const nodes = [];
  let port = 0;
  for (let i = 0; i < 3; i++) {
    nodes.push(fork(process.argv[1], [files, port]));
    [port] = await once(nodes[i], 'message');
  }
  const cpu = async () => {
    let sum = 0;
    for (const node of nodes) {
      node.send('');
      const [{ user, system }] = await once(node, 'message');
      sum += user + system;
    }
    return sum;
  };
  const run = (left) =>
    Promise.all(
      Array.from({ length: 16 }, async () => {
        while (left-- > 0) {
          const [socket, read] = connect(port);
          for (const size of [HEADER, PACKET, LAST]) {
            socket.write(Buffer.alloc(size));
            await read(ACK);
          }
          socket.destroy();
        }
      }),
    );
  await run(3000);
  const before = await cpu();
  await run(+files);
  console.log(`The floor: ${Math.round(((await cpu()) - before) / files / 3)} µs of CPU time for one replica.`);
  for (const node of nodes) node.disconnect();
}
