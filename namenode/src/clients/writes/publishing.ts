import type { ReplySink, ResponseOf } from '@rfs/protocol/service';
import { CommandKind, checkPathLength, type Published } from '../../namespace/index.js';
import { ReplyingSink } from '../../runtime/index.js';
import { checkUserXAttrs, type XAttrDeps } from '../attributes/xattrs.js';
import type { Calls } from '../call.js';
import { beginRepair, type RepairDeps } from '../repair.js';
import { type BlockWriteDeps, whenReplicated } from './blocks.js';

/** A refusal of a later step is the response to the whole call. */
function answering(sink: ReplySink<ResponseOf<'rfsPublish'>>): ReplySink<Published> {
  return {
    reply: (result) => (result.refusal === undefined ? sink.reply(result) : sink.fail(result.refusal)),
    fail: (refusal) => sink.fail(refusal),
  };
}

/** The call with which the gateways publish a staged file. HDFS has no equivalent. */
export const publishing = {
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
      const refusal =
        checkPathLength(target, 'publish') ??
        checkUserXAttrs(xattrs, deps, caller) ??
        deps.checkStartup(() => `Cannot publish ${src}`, { context, kind: CommandKind.PUBLISH }) ??
        (request.isRepair ? beginRepair(deps, caller, target, ifVersion) : undefined);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      whenReplicated(deps, caller, request, (completion) => {
        const { maxXAttrs } = deps.config;
        const command = { ...completion, blockSizeBytes, xattrs, maxXAttrs, target, mode, ifVersion };
        const outcome = new ReplyingSink(answering(sink), (result: Published) => result);
        deps.proposer.propose(CommandKind.PUBLISH, command, caller, context, outcome);
      });
    },
  },
} satisfies Calls<BlockWriteDeps & XAttrDeps & RepairDeps>;
