// Loaded with --import, this gives a namenode a bug: the process dies when it applies an entry with the path /fatal.

import { StateMachine } from '@rfs/namenode/namespace';

const { applyBatch } = StateMachine.prototype;
StateMachine.prototype.applyBatch = function (entries, results) {
  if (entries.some(({ data }) => Buffer.from(data).includes('/fatal'))) process.kill(process.pid, 'SIGKILL');
  applyBatch.call(this, entries, results);
};
