import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AcceptedConnections } from './accepted-connections.js';

/** A process with 16 descriptors, and a slow login from another machine. */
async function start() {
  const connections = new AcceptedConnections(async () => 16);
  const closed: string[] = [];
  const open = (name: string, address = '10.0.0.2'): object => {
    const connection = {};
    connections.add(connection, address, () => closed.push(name));
    return connection;
  };
  open('slow login', '10.0.0.1');
  await new Promise(setImmediate);
  return { connections, closed, open };
}

test('an unauthenticated connection flood gets a quarter of the file descriptors, and evicts only its own oldest ones', async () => {
  const { connections, closed, open } = await start();
  connections.logIn(open('logged in'), 'ann');
  for (const name of 'abcde') open(name);
  assert.deepEqual([closed, connections.anonymous.size, connections.anonymous.evicted], [['a', 'b'], 4, 2]);
});

test('authenticated users get half of the file descriptors, and the user with the most connections loses the newest', async () => {
  const { connections, closed, open } = await start();
  for (const name of 'abcdefghi') connections.logIn(open(name), 'eve');
  assert.deepEqual(closed, ['i']);
  for (const name of '12345') connections.logIn(open(name), 'ann');
  assert.equal(closed.join(''), 'ihgfe5');
});
