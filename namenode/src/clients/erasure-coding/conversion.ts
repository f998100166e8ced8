import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { EC_CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockManager } from '../../blocks/index.js';
import {
  blockSizeBeforeEcConversion,
  CommandKind,
  checkSuperuser,
  ecConversionCopyName,
  findEcConvertibleFile,
  needsOneNameserviceRefusal,
  type StateMachine,
} from '../../namespace/index.js';
import { CommandReplySink } from '../../runtime/index.js';
import type { CallDeclarations } from '../call-declaration.js';
import { emptyResponse, type MutatingCallDeps } from '../single-command-call.js';
import { toBlockRef, toLoggedBlock } from '../writes/block-command-inputs.js';

export interface EcConversionDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly clock: Clock;
}

const NO_PLACE = needsOneNameserviceRefusal(
  `a conversion writes its copy in the nameservice of the file. Run "rfs federation spread ${EC_CONVERSIONS_DIRECTORY}" once`,
);

/** A dead datanode counts too, because it may come back and get internal blocks. */
function checkDatanodes({ datanodes }: BlockManager): Failure | undefined {
  const [unguarded] = datanodes.unguarded;
  if (unguarded === undefined) return undefined;
  return failure(
    'IOException',
    `the datanode ${unguarded.name} is Apache's, and could serve wrong bytes to a stream that is open. Replace it ` +
      'first, or close all programs that read the file and run "rfs ec -convert" with -readersClosed',
  );
}

/** The call that completes a conversion. Without a copy, it reports whether writing one is worthwhile. */
export const ecConversionCalls = {
  rfsSwapBlocks: {
    route: 'AT_MOST_ONCE',
    target: ({ fileId }) => ({ inodeId: fileId, reach: 'ENTRY' }),
    audit: { command: 'swapBlocks', source: ({ fileId }) => `/.reserved/.inodes/${fileId}` },
    handler: (deps, request, context, caller, sink) => {
      const refusal =
        checkSuperuser(caller, 'rfsSwapBlocks') ??
        deps.checkStartup(() => 'Cannot convert a file', { context, kind: CommandKind.SWAP_BLOCKS }) ??
        (request.needsLayoutChecks === true ? checkDatanodes(deps.blocks) : undefined);
      if (refusal !== undefined) return sink.fail(refusal);
      const { fileId, copyId } = request;
      const last = request.last && toLoggedBlock(toBlockRef(request.last));
      if (copyId === undefined) {
        const file = findEcConvertibleFile(deps.machine.tree, fileId, last);
        if (isFailure(file)) return sink.fail(file);
        const copyName = ecConversionCopyName(deps.machine.tree, fileId, deps.clock.nowMs());
        if (copyName === undefined) return sink.fail(NO_PLACE);
        return sink.reply({ copyName, formerBlockSize: blockSizeBeforeEcConversion(deps.machine.tree, file) });
      }
      const outcome = new CommandReplySink(sink, emptyResponse);
      deps.proposer.propose(CommandKind.SWAP_BLOCKS, { fileId, last, copyId }, caller, context, outcome);
    },
  },
} satisfies CallDeclarations<EcConversionDeps>;
