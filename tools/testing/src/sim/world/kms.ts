import type { Clock, Random } from '@rfs/base/env';
import type { KeyProvider } from '@rfs/namenode/clients';
import type { Edek } from '@rfs/namenode/namespace';
import { failure } from '@rfs/protocol/exceptions';

const MAX_DELAY_MS = 40;

/** A KMS that has every key. It answers late, rolls its keys all the time, and sometimes misses a re-encryption. */
export class SimKms {
  private readonly random: Random;
  private version = 0;

  constructor(random: Random) {
    this.random = random;
  }

  /** The KMS as the process with this clock sees it. */
  seenBy(clock: Clock): KeyProvider {
    const { random } = this;
    const later = <T>(done: (response: T) => void, response: T): void => {
      clock.setTimer(1 + random.below(MAX_DELAY_MS), () => done(response));
    };
    return {
      uri: 'kms://http@kms:9600/kms',
      cipherOf: (_keyName, done) => later(done, 'AES/CTR/NoPadding'),
      generate: (keyName, count, done) => {
        this.version++;
        later(
          done,
          Array.from({ length: count }, () => this.edekOf(keyName, random.bytes(16))),
        );
      },
      reencrypt: (keyName, edeks, done) => {
        if (random.below(4) === 0) later(done, failure('ConnectException', 'no answer'));
        else
          later(
            done,
            edeks.map(({ iv }) => this.edekOf(keyName, iv)),
          );
      },
    };
  }

  private edekOf(keyName: string, iv: Uint8Array): Edek {
    return { key: this.random.bytes(16), iv, ezKeyVersionName: `${keyName}@${this.version}` };
  }
}
