import { test } from 'node:test';
import { fetchRaftMembers, killHard, ProcessCluster, STABLE_LEADER_ARGS, until } from '@rfs/testing/cluster';

const SETTINGS = ['acts=always', 'stabilization-window=2s', 'dead-member=4s'];

test('the controller replaces a killed namenode with a spare', async (t) => {
  const cluster = await ProcessCluster.start(
    ...'--namenodes 3 --spares 1 --datanodes 0 --no-restart'.split(' '),
    ...STABLE_LEADER_ARGS,
    ...SETTINGS.flatMap((setting) => ['-D', `rfs.federation.controller.${setting}`]),
  );
  t.after(() => cluster.stop());
  const killed = cluster.description.namenodes.find(({ state }) => state === 'standby')!;
  killHard(killed.pid);
  await until('the spare votes instead of the killed namenode', async () => {
    const voters = (await fetchRaftMembers(cluster)).filter(({ votes }) => votes).map(({ name }) => name);
    return voters.length === 3 && voters.includes('spare1') && !voters.includes(killed.id);
  });
});
