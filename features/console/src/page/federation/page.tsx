import { useState } from 'preact/hooks';
import { type Federation, getJson, superuserOnly, user } from '../api/index.js';
import { Button, showDialog, useAnswer, useTicks } from '../parts/index.js';
import { AdviceSection } from './advice.jsx';
import { MountPoints } from './mount-points.jsx';
import { MoveDialog } from './move-dialog.jsx';
import { Moves } from './moves.jsx';
import { NameserviceCard } from './nameservice.jsx';

const READ_EVERY_MS = 2000;

/** The federation page: subtree ownership, the load of each nameservice, and subtree moves. */
export function FederationPage() {
  const [changes, setChanges] = useState(0);
  const changed = () => setChanges((before) => before + 1);
  const ticks = useTicks(READ_EVERY_MS);
  const { value: now, failure } = useAnswer(() => getJson<Federation>('/federation'), [user.value, ticks, changes]);
  const askMove = (path: string) => now && showDialog(<MoveDialog federation={now} path={path} done={changed} />);
  return (
    <div class="page federation">
      <header class="page-title">
        <h1>Federation</h1>
        <Button refusal={superuserOnly()} onClick={() => askMove('')}>
          Move a directory
        </Button>
      </header>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {now !== undefined && (
        <>
          {now.problem !== null && (
            <p class="failure">{now.problem}. This page shows this namenode's copy of the mount table.</p>
          )}
          {now.controller !== null && <AdviceSection controller={now.controller} changed={changed} />}
          <section aria-labelledby="nameservices-title">
            <h2 id="nameservices-title">Nameservices</h2>
            <div class="nameservices">
              {now.nameservices.map((nameservice) => (
                <NameserviceCard key={nameservice.name} federation={now} nameservice={nameservice} />
              ))}
            </div>
          </section>
          {now.hasPaths ? (
            <MountPoints federation={now} askMove={askMove} />
          ) : (
            <p class="muted">Only a superuser sees the mount points, the moves and the advice about directories.</p>
          )}
          {now.moves.length > 0 && <Moves moves={now.moves} changed={changed} />}
        </>
      )}
    </div>
  );
}
