import {
  cancelApacheToken,
  type NamespaceImportLoader,
  putApacheToken,
  putTokenMasterKey,
  setLastTokenSequenceNumber,
} from '@rfs/namenode/namespace';
import type { EditOp } from '../apache/edits/index.js';
import type { ImageReader } from '../apache/image/index.js';
import type { EditOpHandlers, EditReplayContext } from './edits/replay.js';
import type { ImportSettings } from './settings.js';

/** Imports the master keys and the delegation tokens of an image, which stores Java's signed ints in unsigned fields. */
export function* importTokensAndMasterKeys(
  image: ImageReader,
  loader: NamespaceImportLoader,
  settings: ImportSettings,
): Generator<void> {
  const { keys, tokens, tokenSequenceNumber = 0 } = image.secrets();
  setLastTokenSequenceNumber(loader.view.writer, tokenSequenceNumber | 0);
  for (const { id = 0, expiryDate: expiryMs = 0, key = new Uint8Array(0) } of keys)
    yield putTokenMasterKey(loader.view.writer, { id: id | 0, expiryMs, key });
  for (const { owner = '', renewer = '', realUser = '', sequenceNumber = 0, masterKeyId = 0, ...dates } of tokens) {
    const { issueDate: issueDateMs = 0, maxDate: maxDateMs = 0, expiryDate = 0 } = dates;
    const token = {
      owner,
      renewer,
      realUser,
      issueDateMs,
      maxDateMs,
      sequenceNumber: sequenceNumber | 0,
      masterKeyId: masterKeyId | 0,
    };
    putApacheToken(loader.view.writer, token, expiryDate, settings.shortName);
    yield;
  }
}

/** The ops about delegation tokens. Like Apache, the import leaves out a token whose master key is gone. */
export const tokenOpHandlers: EditOpHandlers<
  'UPDATE_MASTER_KEY' | 'GET_DELEGATION_TOKEN' | 'RENEW_DELEGATION_TOKEN' | 'CANCEL_DELEGATION_TOKEN'
> = {
  UPDATE_MASTER_KEY: (key, { loader }) => putTokenMasterKey(loader.view.writer, key),
  GET_DELEGATION_TOKEN: putToken,
  RENEW_DELEGATION_TOKEN: putToken,
  CANCEL_DELEGATION_TOKEN: ({ token }, { loader }) => cancelApacheToken(loader.view.writer, token),
};

function putToken(
  { token, expiryMs }: Omit<EditOp<'GET_DELEGATION_TOKEN'>, 'kind'>,
  { loader, settings }: EditReplayContext,
): void {
  putApacheToken(loader.view.writer, token, expiryMs, settings.shortName);
}
