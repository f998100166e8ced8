import { Inflate, type ZStream } from 'pako';

/** Decodes gzip or zlib streams that follow each other. It throws if one is cut off, or its checksum is wrong. */
export class InflateMembers {
  private readonly take: (bytes: Uint8Array) => void;
  /** Undefined between two members. */
  private member: Inflate | undefined;
  private stream: ZStream | undefined;

  constructor(take: (bytes: Uint8Array) => void) {
    this.take = take;
  }

  push(bytes: Uint8Array, isLast: boolean): void {
    for (let at = 0; at < bytes.length;) {
      // Like gzip, accept zeros as padding after a member.
      if (this.member === undefined && this.stream !== undefined && bytes[at] === 0) at++;
      else at += this.inflate(bytes.subarray(at));
    }
    if (isLast && this.member?.push(new Uint8Array(), true) === false) throw new Error('its end is missing');
  }

  /** Returns the number of bytes that were consumed. */
  private inflate(bytes: Uint8Array): number {
    this.member ??= Object.assign(new Inflate(), {
      onData: this.take,
      onStart: (stream: ZStream): void => {
        this.stream = stream;
      },
    });
    if (!this.member.push(bytes)) throw new Error(this.member.msg);
    if (this.member.ended) this.member = undefined;
    return (this.stream as ZStream).next_in;
  }
}
