import { setTimeout } from 'node:timers/promises';
import type {
  AddBlockResponseProto,
  CompleteResponseProto,
  GetBlockLocationsResponseProto,
  LocatedBlockProto,
} from '@rfs/protocol/messages';
import type { LoadConnection } from '../load/index.js';
import {
  addBlockCall,
  completeFileCall,
  createFileCall,
  deleteCall,
  getBlockLocationsCall,
} from '../operations/index.js';
import { DataTransferConnection } from './connection.js';

/** How long to wait until the datanode has told the namenode that it has the block. */
const RETRY_MS = 10;

/** Writes a new file with one block of up to `lengthBytes`. An existing file is deleted first. */
export async function writeSingleBlockFile(namenode: LoadConnection, path: string, lengthBytes: number): Promise<void> {
  const call = <T>({ method, message }: ReturnType<typeof createFileCall>): Promise<T> =>
    namenode.call<T>(method, message);
  await call(deleteCall(path));
  await call(createFileCall(path));
  const { block } = await call<AddBlockResponseProto>(addBlockCall(path));
  const datanode = await connectToDatanode(block);
  const numBytes = await datanode.write(block.b, lengthBytes);
  datanode.close();
  while (!(await call<CompleteResponseProto>(completeFileCall(path, { ...block.b, numBytes }))).result)
    await setTimeout(RETRY_MS);
}

/** Reads the first block of a file. */
export async function readFirstBlock(namenode: LoadConnection, path: string): Promise<void> {
  const block = await locateFirstBlock(namenode, path);
  const datanode = await connectToDatanode(block);
  await datanode.read(block.b, 0, block.b.numBytes ?? 0);
  datanode.close();
}

/** The first block of a file. */
export async function locateFirstBlock(namenode: LoadConnection, path: string): Promise<LocatedBlockProto> {
  const { method, message } = getBlockLocationsCall(path);
  const reply = await namenode.call<GetBlockLocationsResponseProto>(method, message);
  const block = reply.locations?.blocks[0];
  if (block === undefined) throw new Error(`${path} has no block`);
  return block;
}

/** Connects to the first datanode with the block. */
export function connectToDatanode({ locs }: LocatedBlockProto): Promise<DataTransferConnection> {
  const [datanode] = locs;
  if (datanode === undefined) throw new Error('no datanode has the block');
  return DataTransferConnection.open(datanode.id.ipAddr, datanode.id.xferPort);
}
