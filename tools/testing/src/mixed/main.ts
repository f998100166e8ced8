// The mixed workload, on the cluster that tools/testing/clients/mixed/workload.sh has prepared:
//   node main.js SEED ROUNDS CLUSTER_DIRECTORY WEBHDFS_LOGIN MOUNT_DIRECTORY JAVA_COMMAND...
// A user, writers of logs, an operator and faults run at once, in rounds. After each round the cluster must heal and equal the model.
// The seed fixes the choices, but not the timing. MOUNT_DIRECTORY may be empty. ROUNDS is a number, or the minutes of
// a long run, such as 120m, or a number of rounds that each end in a power cut, such as 5cuts. These need UP_PID.
import { seededRandom } from '@rfs/base/system';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { checkClusterAgainstModel, deleteAllAndCheckNoReplicas } from './checks.js';
import { FaultInjector } from './faults.js';
import { LogWriter } from './log-writer.js';
import { WorkloadCheckError } from './model.js';
import { runRandomAdminCommand } from './operator.js';
import { PowerCutInjector } from './power-cuts.js';
import { hadoopClientAdapter, mountAdapter, s3Adapter, startHadoopClient, webHdfsAdapter } from './protocols.js';
import { MixedWorkloadContext } from './run.js';
import { WorkloadUser } from './user.js';

/** The operations of the user in one round. It is a count, so that a busy machine does not test less. */
const STEPS = 100;
/** The number of logs that are open at a time. */
const LOGS = 2;
/** The most operations before a power cut. */
const STEPS_TO_CUT = 24;

const [seed = '', rounds = '', directory = '', webLogin = '', mounted = '', ...java] = process.argv.slice(2);
const { AWS_ENDPOINT_URL = '', AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = process.env;
const random = seededRandom(seed);
// The other protocols change files too, so this client must see more than its own changes.
const dfs = openClient(findClientConfig({ environment: process.env }), { linearizableReads: true });
const run = new MixedWorkloadContext(dfs, directory, rounds.endsWith('m'));
const hadoop = startHadoopClient(java);
const protocols = [
  hadoopClientAdapter(hadoop),
  webHdfsAdapter(run, webLogin),
  s3Adapter(AWS_ENDPOINT_URL, `${AWS_ACCESS_KEY_ID}:${AWS_SECRET_ACCESS_KEY}`),
  ...(mounted === '' ? [] : [mountAdapter(mounted)]),
];
const user = new WorkloadUser(run, random.fork('user'), protocols);

async function playRound(round: number): Promise<void> {
  const faults = new FaultInjector(run, random.fork(`faults ${round}`));
  const operator = random.fork(`operator ${round}`);
  let shouldContinue = true;
  const parts = [
    (async () => {
      for (let step = 0; step < STEPS; step++) await user.step();
    })().finally(() => {
      shouldContinue = false;
    }),
    (async () => {
      while (shouldContinue) await runRandomAdminCommand(run, operator);
    })(),
    ...Array.from({ length: LOGS }, (_, at) => {
      const name = `log${round}-${at}`;
      return new LogWriter(run, random.fork(name), hadoop, name).work(() => shouldContinue);
    }),
    faults.inject(() => shouldContinue),
  ];
  // A datanode that is frozen must be resumed before a WorkloadCheckError ends this process.
  await Promise.allSettled(parts);
  await Promise.all(parts);
  await faults.awaitRepair();
  await user.writeInTurn();
  await checkClusterAgainstModel(run, random.fork(`check ${round}`), protocols);
}

/** The power fails in the middle of an operation of the user, while the operator converts and moves files. */
async function playRoundWithPowerCut(round: number): Promise<void> {
  const choices = random.fork(`power ${round}`);
  const power = new PowerCutInjector(run, choices, Number(process.env.UP_PID));
  const operator = random.fork(`operator ${round}`);
  const operating = (async () => {
    while (!run.isAfterPowerCut) await runRandomAdminCommand(run, operator);
  })();
  const steps = STEPS_TO_CUT / 2 + choices.below(STEPS_TO_CUT / 2);
  for (let step = 0; step < steps; step++) await user.step();
  const using = async () => {
    while (!run.isAfterPowerCut) await user.step();
  };
  await Promise.all([operating, using(), run.pause(choices.below(1000)).then(() => power.cut())]);
  await power.check();
}

try {
  const limit = Number.parseFloat(rounds);
  const cutsPower = rounds.endsWith('cuts');
  for (let round = 0; (run.isLong ? performance.now() / 60_000 : round) < limit; round++) {
    await (cutsPower ? playRoundWithPowerCut(round) : playRound(round));
    run.note('round ended', String(round));
  }
  if (cutsPower) await checkClusterAgainstModel(run, random.fork('check'), protocols);
  for (const { name } of protocols) {
    const hasWorked = ['write', 'append'].some((verb) => run.counts.has(`${verb} by ${name}`));
    if (!hasWorked && run.counts.has(`write by ${name} failed`))
      throw new WorkloadCheckError(`every write by ${name} has failed`);
  }
  await deleteAllAndCheckNoReplicas(run);
  process.stdout.write(
    `${[...run.counts]
      .sort()
      .map(([event, count]) => `${event}: ${count}`)
      .join(', ')}\n`,
  );
  process.exit(0);
} catch (error) {
  process.stdout.write(`${(error as Error).stack}\n`);
  process.exit(1);
}
