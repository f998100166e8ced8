import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { requireAddress } from '@rfs/base/address';
import { balancerOptions, type Config, kerberosOptions } from '@rfs/base/config';
import { daemonKeytab, usesKerberos } from '@rfs/protocol/kerberos';

/** Receives the progress of a balancer that runs as a separate process. */
export interface BalancerListener {
  /** An iteration has ended. */
  moved(movedBytes: number, leftBytes: number): void;
  /** The balancer has ended. `text` describes the result. */
  ended(text: string): void;
}

const ENDINGS: Readonly<Record<string, string>> = {
  SUCCESS: 'The datanodes are balanced.',
  ALREADY_RUNNING: 'Another balancer is already running.',
  NO_MOVE_BLOCK: 'No block can be moved.',
  NO_MOVE_PROGRESS: 'No block could be moved for a while: the datanodes may be busy or full.',
  INTERRUPTED: 'The balancer was stopped.',
};

/**
 * Runs `rfs balancer` as a separate process, because its work would delay the caller's event loop. The returned
 * function stops it.
 * @param program the path of `rfs`
 * @param config the settings of the namenode, in whose name the balancer logs in
 * @param authority host:port of this namenode
 * @param threshold how far a datanode's usage may be from the average, in percent of its capacity
 */
export function spawnBalancer(
  program: string,
  config: Config,
  authority: string,
  threshold: number,
  listener: BalancerListener,
): () => void {
  const args = [
    'balancer',
    ...loginArguments(config, authority),
    '-fs',
    `hdfs://${authority}`,
    '-threshold',
    String(threshold),
    '--json',
  ];
  const child = spawn(process.execPath, [program, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
  let last = '';
  let ended = false;
  const end = (text: string): void => {
    if (!ended) listener.ended(text);
    ended = true;
  };
  createInterface({ input: child.stdout }).on('line', (line) => {
    // After an internal error, there may be other lines.
    if (!line.startsWith('{')) return;
    const { status, message, bytesAlreadyMoved = 0, bytesLeftToMove = 0 } = JSON.parse(line) as IterationLine;
    last = ENDINGS[status] ?? message ?? status;
    listener.moved(bytesAlreadyMoved, bytesLeftToMove);
  });
  child.once('error', (error) => end(`The balancer cannot be started: ${error.message}`));
  child.once('close', (code, signal) => {
    const silent = `The balancer exited with code ${code}. Run "rfs balancer" in a shell to see the cause.`;
    end(signal === null ? last || silent : 'The balancer was stopped.');
  });
  return () => child.kill('SIGTERM');
}

/** The settings that a client needs to log in. None of them is a secret. */
const LOGIN_KEYS =
  /^(hadoop\.security\.auth(entication|_to_local.*)|(hadoop\.rpc|dfs\.data\.transfer)\.protection|dfs\.encrypt\.data\.transfer.*|rfs\.tls\.directory)$/;

function loginArguments(config: Config, authority: string): string[] {
  const settings = config.explicitKeys().flatMap((key) => (LOGIN_KEYS.test(key) ? `${key}=${config.raw(key)}` : []));
  if (usesKerberos(config)) {
    const { principal, path } = daemonKeytab(config, 'namenode', requireAddress(authority).host);
    settings.push(
      `${kerberosOptions.namenodePrincipal.key}=${principal}`,
      `${balancerOptions.keytabEnabled.key}=true`,
      `${balancerOptions.principal.key}=${principal}`,
      `${balancerOptions.keytabFile.key}=${path}`,
    );
  }
  return settings.flatMap((setting) => ['-D', setting]);
}

/** A line that the balancer prints with --json. */
interface IterationLine {
  readonly status: string;
  readonly message?: string;
  readonly bytesAlreadyMoved?: number;
  readonly bytesLeftToMove?: number;
}
