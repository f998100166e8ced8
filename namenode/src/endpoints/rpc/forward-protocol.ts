import type { ProtocolTable } from '@rfs/protocol/rpc';
import { type ForwardedCallHandler, forwardProtocol } from '../../routing/index.js';

const NOTHING = {};

/** Serves the calls that other namenodes of the group forward. */
export function addForwardProtocol(table: ProtocolTable, calls: ForwardedCallHandler): void {
  table.add(forwardProtocol, {
    forward: (call, request) => calls.forward(request, call, call.span),
    touchAccessTimes: (call, request) => {
      const refused = calls.touchAccessTimes(request);
      if (refused === undefined) call.reply(NOTHING);
      else call.fail(refused);
    },
  });
}
