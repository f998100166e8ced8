import { execFileSync } from 'node:child_process';
import { defineOption, types } from '../config/index.js';
import { acceptedConnections } from '../connections/index.js';
import { StartRefused } from '../failure/index.js';
import { descriptorCalls, PolledDescriptor, READABLE } from '../network/index.js';
import { runWorker } from './index.js';

export interface EchoWorkerCalls {
  greeting(): string;
  crash(): void;
  /** Blocks the thread in a system call until the writer of this named pipe closes it. */
  block(pipe: string): void;
}

const greeting = defineOption({ key: 'greeting', type: types.stringSetting(), default: 'none', help: '' });

await runWorker<object, EchoWorkerCalls>({ options: { greeting } }, ({ index, config, log, metrics }) => {
  if (config.get(greeting) === 'refuse') throw new StartRefused('the greeting is refused');
  const served = metrics.counters('served_total', 'Connections', 'kind');
  metrics.measure('alive', 'Always 1', () => 1);
  log.child({ part: 'echo' }).warn('started', { error: new RangeError('as a fact') });
  return {
    calls: {
      greeting: () => config.get(greeting),
      crash() {
        throw new Error('planted');
      },
      block(pipe) {
        execFileSync('cat', [pipe]);
      },
    },
    accept({ kind, open }) {
      served.of(kind).count++;
      const socket = open().on('error', () => undefined);
      acceptedConnections.addSocket(socket);
      socket.write(String(index));
      socket.pipe(socket);
    },
    acceptDescriptor(descriptor, onClosed) {
      const calls = descriptorCalls!;
      const memory = Buffer.alloc(100);
      calls.send(descriptor, Buffer.from(String(index)));
      const polled = new PolledDescriptor(calls, descriptor, () => {
        const count = calls.receive(descriptor, memory);
        if (String(memory.subarray(0, count)) === 'crash') throw new Error('planted');
        if (count > 0) return calls.send(descriptor, memory.subarray(0, count)) < 0;
        polled.closed();
        calls.closeSocket(descriptor);
        onClosed();
        return false;
      });
      polled.waitFor(READABLE);
    },
  };
});
