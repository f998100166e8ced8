import type { Failure } from '@rfs/base/failure';
import type { ReplySink, ResponseOf } from '@rfs/protocol/service';
import { CommandKind, checkPathLength, type PublishFileResult } from '../../namespace/index.js';
import { CommandReplySink } from '../../runtime/index.js';
import { checkUserXAttrs, type XAttrDeps } from '../attributes/xattrs.js';
import type { CallDeclarations } from '../call-declaration.js';
import { beginFsckRepair, type FsckRepairDeps, runRepairCheck } from '../fsck-repair-checks.js';
import { type BlockWriteDeps, waitForLastBlockReports } from './blocks.js';

/** A refusal of a later step is the response to the whole call. */
function answering(sink: ReplySink<ResponseOf<'rfsPublish'>>): ReplySink<PublishFileResult> {
  return {
    reply: (result) => (result.refusal === undefined ? sink.reply(result) : sink.fail(result.refusal)),
    fail: (refusal) => sink.fail(refusal),
  };
}

/** The call with which the gateways publish a staged file. HDFS has no equivalent. */
export const publishStagedFileCalls = {
  rfsPublish: {
    route: 'AT_MOST_ONCE',
    target: ({ src }) => ({ path: src, reach: 'SUBTREE' }),
    audit: {
      command: 'publish',
      source: ({ src }) => src,
      destination: ({ dst }) => dst,
      shown: 'DESTINATION',
      allowed: ({ version }) => version !== undefined || undefined,
    },
    handler: (deps, request, context, caller, sink) => {
      const { src, dst: target, mode, ifVersion, xAttrs: xattrs, blockSize: blockSizeBytes } = request;
      const proceed = (refusal: Failure | undefined): void => {
        if (refusal !== undefined) {
          sink.fail(refusal);
          return;
        }
        waitForLastBlockReports(deps, caller, request, context.timer, (completion) => {
          const { maxXAttrs } = deps.config;
          const command = { ...completion, blockSizeBytes, xattrs, maxXAttrs, target, mode, ifVersion };
          const outcome = new CommandReplySink(answering(sink), (result: PublishFileResult) => result);
          deps.proposer.propose(CommandKind.PUBLISH, command, caller, context, outcome);
        });
      };
      const refusal =
        checkPathLength(target, 'publish') ??
        checkUserXAttrs(xattrs, deps, caller) ??
        deps.checkStartup(() => `Cannot publish ${src}`, { context, kind: CommandKind.PUBLISH });
      if (refusal !== undefined || !request.isRepair) proceed(refusal);
      else runRepairCheck(deps, beginFsckRepair(deps, caller, target, ifVersion), context.user, proceed);
    },
  },
} satisfies CallDeclarations<BlockWriteDeps & XAttrDeps & FsckRepairDeps>;
