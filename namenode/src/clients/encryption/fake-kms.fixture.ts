import type { Failure } from '@rfs/base/failure';
import type { Edek } from '../../namespace/index.js';
import type { KeyProvider } from './key-provider.js';

/** A KMS whose responses a test can hold back. The first byte of an encrypted key is the number of its version. */
export class FakeKms implements KeyProvider {
  readonly uri = 'kms://http@kms:9600/kms';
  version = 0;
  held: (() => void)[] | undefined;
  refusal: Failure | undefined;
  private made = 0;

  cipherOf(keyName: string, done: (cipher: string | undefined) => void): void {
    done(keyName === 'missing' ? undefined : 'AES/CTR/NoPadding');
  }

  generate(keyName: string, count: number, done: (edeks: Edek[] | Failure) => void): void {
    const ivs = Array.from({ length: count }, () => new Uint8Array(16).fill(++this.made));
    this.respond(keyName, ivs, done);
  }

  reencrypt(keyName: string, edeks: readonly Edek[], done: (edeks: Edek[] | Failure) => void): void {
    this.respond(
      keyName,
      edeks.map(({ iv }) => iv),
      done,
    );
  }

  release(): void {
    const held = this.held ?? [];
    this.held = undefined;
    for (const respond of held) respond();
  }

  private respond(keyName: string, ivs: Uint8Array[], done: (edeks: Edek[] | Failure) => void): void {
    const [key, ezKeyVersionName] = [new Uint8Array(16).fill(this.version), `${keyName}@${this.version}`];
    const respond = (): void => done(this.refusal ?? ivs.map((iv) => ({ key, iv, ezKeyVersionName })));
    if (this.held === undefined) respond();
    else this.held.push(respond);
  }
}
