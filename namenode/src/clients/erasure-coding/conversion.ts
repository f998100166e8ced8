import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import {
  CommandKind,
  checkSuperuser,
  convertibleFile,
  nameForCopy,
  needsOneNameservice,
  type StateMachine,
} from '../../namespace/index.js';
import { ReplyingSink } from '../../runtime/index.js';
import type { Handlers } from '../handler.js';
import { type ChangeDeps, nothing } from '../simple-change.js';
import { blockRef, loggedBlock } from '../writes/facts.js';

export interface ConversionDeps extends ChangeDeps {
  readonly machine: StateMachine;
  readonly clock: Clock;
}

const NO_PLACE = needsOneNameservice(
  `a conversion writes its copy in the nameservice of the file. Run "rfs federation spread ${CONVERSIONS_DIRECTORY}" once`,
);

/** The call that ends a conversion. Without a copy, it tells whether one is worth writing. */
export const conversion: Handlers<ConversionDeps> = {
  rfsSwapBlocks: (deps, request, context, caller, sink) => {
    const refusal = checkSuperuser(caller, 'rfsSwapBlocks') ?? deps.checkStartup(() => 'Cannot convert a file');
    if (refusal !== undefined) return sink.fail(refusal);
    const { fileId, copyId } = request;
    const last = request.last && loggedBlock(blockRef(request.last));
    if (copyId === undefined) {
      const file = convertibleFile(deps.machine.tree, fileId, last);
      if (isFailure(file)) return sink.fail(file);
      const copyName = nameForCopy(deps.machine.tree, fileId, deps.clock.nowMs());
      return copyName === undefined ? sink.fail(NO_PLACE) : sink.reply({ copyName });
    }
    const outcome = new ReplyingSink(sink, nothing);
    deps.proposer.propose(CommandKind.SWAP_BLOCKS, { fileId, last, copyId }, caller, context, outcome);
  },
};
