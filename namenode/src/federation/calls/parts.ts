import { orThrow } from '@rfs/base/failure';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Federation } from '../../namespace/index.js';
import { settleAll, type Task } from '../../runtime/index.js';

/** The `partEpoch` of a call that a group answers whatever mount table it has. */
export const ANY_EPOCH = 0;

/** How a gathered call asks single nameservices, in the name of its client. */
export interface Parts {
  readonly federation: Federation;
  /**
   * The answer of a nameservice about its own part. By default it must have the same mount table, so all answers are from
   * between the same two procedures. Throws its refusal. If that may pass, the whole call is tried again.
   */
  ask<M extends ClientMethod>(
    nameservice: number,
    method: M,
    request: RequestOf<M>,
    epoch?: number,
  ): Task<ResponseOf<M>>;
}

/** The numbers of all nameservices. */
export function everyNameservice({ federation }: Parts): number[] {
  return [...federation.table.nameservices.keys()];
}

/** Asks several nameservices side by side. Throws the first refusal. */
export function* askEach<M extends ClientMethod>(
  parts: Parts,
  nameservices: readonly number[],
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>[]> {
  const answers = yield* settleAll(nameservices.map((nameservice) => parts.ask(nameservice, method, request)));
  return answers.map((answer) => orThrow(answer));
}

/** The sum of one field over the answers. */
export function sumOf<Field extends string>(
  answers: readonly { readonly [F in Field]?: number | undefined }[],
  field: Field,
): number {
  return answers.reduce((sum, answer) => sum + (answer[field] ?? 0), 0);
}
