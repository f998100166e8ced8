import type { Random } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { PathNameserviceScope, ScatterGatherReader } from '@rfs/namenode/federation';
import { type Inode, InodeKind, type InodeTree, listEntries, splitPath } from '@rfs/namenode/namespace';
import { retryOnRowMiss, runTask, type Task } from '@rfs/namenode/runtime';
import { failure } from '@rfs/protocol/exceptions';
import { SIM_SUPERUSER } from '../clients/calls.js';
import { pick } from '../clients/workload.js';
import type { ModelInode } from '../model/model-files.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimMember, SimWorld, VolatileMemberState } from '../world/types.js';
import { SIM_MOUNT_POINTS } from './client.js';
import type { FederationChangeLedger } from './ledger.js';
import { assertNoInternalError } from './links.js';
import { watchModelPath } from './read-jobs.js';

/** The longest pause between two scans, and before a leader reads its part. */
const PAUSE_MS = 600;
const TIMEOUT_MS = 3000;

/**
 * Lists the files below a directory as fsck and exports do: a namenode's `ScatterGatherReader` asks one owner after the other. A file
 * that was at the same path all the time must be listed exactly once, however its directory moves meanwhile.
 */
export class FederatedTreeScanner {
  /** The scans of a divided directory that have got all their parts. */
  scans = 0;
  private readonly world: SimWorld;
  private readonly ledger: FederationChangeLedger;
  private readonly random: Random;

  constructor(world: SimWorld, ledger: FederationChangeLedger, random: Random) {
    this.world = world;
    this.ledger = ledger;
    this.random = random;
    this.next();
  }

  private next(): void {
    const { world, random } = this;
    world.scheduler.after(random.below(2 * PAUSE_MS), () => {
      if (world.isEnding) return;
      const from = pick(random, world.everyMember);
      const { running } = from;
      const gatherer = running?.server?.services.federation.gatherer;
      if (gatherer !== undefined && gatherer.count > 1) running?.process.run(() => this.scan(from, gatherer));
      this.next();
    });
  }

  private scan(from: SimMember, gatherer: ScatterGatherReader): void {
    const path = pick(this.random, SIM_MOUNT_POINTS);
    const end = watchModelPath(this.ledger, path, (node) => new Set(node === undefined ? [] : modelFiles(node, '')));
    // The process may die before the scan ends.
    let states: Set<string>[] | undefined;
    const abandoned = this.world.scheduler.after(5 * TIMEOUT_MS, () => (states = end()));
    runTask(
      gatherer.gather(path, SIM_SUPERUSER, (scope) => this.readParts(from, gatherer, scope)),
      (parts) => {
        assertNoInternalError(parts);
        if (states !== undefined) return;
        abandoned.cancel();
        const [first, ...later] = end();
        if (isFailure(parts)) return;
        if (parts.length > 1) this.scans++;
        const listed = parts.flat();
        for (const file of [...first!].filter((each) => later.every((state) => state.has(each)))) {
          const count = listed.filter((each) => each === file).length;
          assertInvariant(count === 1, 'scan', () => `a scan of ${path} has ${file} ${count} times`);
        }
      },
    );
  }

  private *readParts(from: SimMember, gatherer: ScatterGatherReader, scope: PathNameserviceScope): Task<string[][]> {
    const parts: string[][] = [];
    for (const owner of scope.owners)
      parts.push(
        yield* gatherer.request<string[]>(owner, scope, SIM_SUPERUSER, ({ rpc }, done) =>
          this.send(from, rpc, scope, done),
        ),
      );
    return parts;
  }

  private send(
    from: SimMember,
    rpc: string,
    scope: PathNameserviceScope,
    done: (part: string[] | Failure) => void,
  ): void {
    const { network, everyMember } = this.world;
    const { process } = from.running!;
    const to = everyMember.find(({ member }) => member.rpc === rpc)!;
    let isPending = true;
    const end = (part: string[] | Failure): void => {
      if (!isPending) return;
      isPending = false;
      late.cancel();
      done(part);
    };
    const late = process.setTimer(TIMEOUT_MS, () => end(failure('ConnectException', `${rpc} does not answer`)));
    const back = (part: string[] | Failure): void =>
      network.carry(to.endpoint, from.endpoint, () => process.receive(to.endpoint, () => end(part)));
    network.carry(from.endpoint, to.endpoint, () => {
      const { running } = to;
      if (running?.server === undefined) back(failure('ConnectException', `${rpc} is down`));
      else running.process.receive(from.endpoint, () => this.serve(running, scope, back));
    });
  }

  private serve(
    { server, process, machine, replicator }: VolatileMemberState,
    scope: PathNameserviceScope,
    back: (part: string[] | Failure) => void,
  ): void {
    const check = (): Failure | undefined => server!.services.federation.gatherer.checkPart(scope);
    const readable = (): void =>
      retryOnRowMiss(machine.misses, () => back(check() ?? filesAt(machine.tree, scope.path)), { fail: back });
    const refusal = server!.services.federation.gatherer.beginPart(scope);
    if (refusal !== undefined) back(refusal);
    else process.setTimer(this.random.below(PAUSE_MS), () => replicator.readIndex({ readable, refused: back }));
  }
}

/** Each file as its relative path and its id. */
function filesAt(tree: InodeTree, path: string): string[] {
  const below = (inode: Inode, relative: string): string[] =>
    inode.kind === InodeKind.DIRECTORY
      ? listEntries(tree, inode, '').entries.flatMap(({ name }) =>
          below(tree.child(inode, name)!, `${relative}/${name}`),
        )
      : [`${relative} ${inode.id}`];
  let top: Inode | undefined = tree.root();
  for (const name of splitPath(path)) top = top?.kind === InodeKind.DIRECTORY ? tree.child(top, name) : undefined;
  return top === undefined ? [] : below(top, '');
}

function modelFiles({ id, children }: ModelInode, relative: string): string[] {
  if (children === undefined) return [`${relative} ${id}`];
  return [...children].flatMap(([name, child]) => modelFiles(child, `${relative}/${name}`));
}
