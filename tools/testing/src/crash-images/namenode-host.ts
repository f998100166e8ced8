import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const PROGRAM = fileURLToPath(new URL('./host.js', import.meta.url));
/** A namenode that has not answered after this time counts as unable to start or to stop. */
const TIMEOUT_MS = 60_000;

/** A request of the parent process to its host process. */
export type NamenodeHostRequest = { readonly kind: 'start'; readonly directory: string } | { readonly kind: 'stop' };

/** The answer: the address of the started namenode, or why it did not start, or what was wrong after it stopped. */
export interface NamenodeHostResponse {
  readonly rpc?: string;
  readonly failure?: string;
}

/**
 * Starts namenodes on directories, one at a time, in a separate process. When a namenode makes that process end, the next
 * request starts a new one.
 */
export class NamenodeHostProcess {
  private readonly wholeJournal: string;
  private child: ChildProcess | undefined;
  /**
   * What the process has written to its standard error since the last request. LMDB writes there when it finds invalid
   * pages.
   */
  private stderrText = '';

  /** @param wholeJournal directory of a journal that has all entries from the first one on */
  constructor(wholeJournal: string) {
    this.wholeJournal = wholeJournal;
  }

  start(directory: string): Promise<NamenodeHostResponse> {
    return this.call({ kind: 'start', directory });
  }

  /** Shuts the namenode down and checks what it leaves on disk. */
  stop(): Promise<NamenodeHostResponse> {
    return this.call({ kind: 'stop' });
  }

  /** Kills the process and the namenode in it. */
  kill(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }

  private call(request: NamenodeHostRequest): Promise<NamenodeHostResponse> {
    const child = this.child ?? this.begin();
    this.stderrText = '';
    return new Promise((resolve) => {
      const end = (answer: NamenodeHostResponse): void => {
        clearTimeout(late);
        child.removeAllListeners();
        const { stderrText } = this;
        resolve(stderrText === '' ? answer : { failure: `${answer.failure ?? 'it complains'}: ${stderrText}` });
      };
      const late = setTimeout(() => {
        this.kill();
        end({ failure: `no answer after ${TIMEOUT_MS} ms` });
      }, TIMEOUT_MS);
      child.once('message', (answer: NamenodeHostResponse) => end(answer));
      child.once('exit', (code, signal) => {
        this.child = undefined;
        end({ failure: `its process ended with ${code ?? signal}` });
      });
      child.send(request);
    });
  }

  private begin(): ChildProcess {
    const child = fork(PROGRAM, [this.wholeJournal], { stdio: ['ignore', 'inherit', 'pipe', 'ipc'] });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.stderrText += text;
    });
    this.child = child;
    return child;
  }
}
