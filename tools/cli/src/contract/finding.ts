/** One thing that was checked. */
export interface Finding {
  /** "advice" can wait, "error" cannot. "unknown" is a check that could not be made. */
  readonly level: 'fine' | 'unknown' | 'advice' | 'error';
  readonly text: string;
  /** What to do about it. It may have several lines. */
  readonly next?: string;
}

export const fine = (text: string): Finding => ({ level: 'fine', text });
export const unknown = (text: string, next?: string): Finding => ({ level: 'unknown', text, ...(next && { next }) });
export const advice = (text: string, next: string): Finding => ({ level: 'advice', text, next });
export const failed = (text: string, next: string): Finding => ({ level: 'error', text, next });
