/**
 * Returns the RC4 stream cipher for a key. It changes its argument in place. OpenSSL 3 no longer offers RC4, but it is
 * the only cipher of DIGEST-MD5 that the Go client has.
 */
export function rc4(key: Uint8Array): (data: Buffer) => Buffer {
  const state = Uint8Array.from({ length: 256 }, (_, index) => index);
  for (let i = 0, j = 0; i < 256; i++) {
    const value = state[i] as number;
    j = (j + value + (key[i % key.length] as number)) & 0xff;
    state[i] = state[j] as number;
    state[j] = value;
  }
  let lastI = 0;
  let lastJ = 0;
  return (data) => {
    let i = lastI;
    let j = lastJ;
    for (let at = 0; at < data.length; at++) {
      i = (i + 1) & 0xff;
      const first = state[i] as number;
      j = (j + first) & 0xff;
      const second = state[j] as number;
      state[i] = second;
      state[j] = first;
      data[at] = (data[at] as number) ^ (state[(first + second) & 0xff] as number);
    }
    lastI = i;
    lastJ = j;
    return data;
  };
}
