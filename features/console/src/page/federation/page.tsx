import { useState } from 'preact/hooks';
import { actingUserName, type FederationStatus, getJson, superuserRequiredReason } from '../api/index.js';
import { PermissionGatedButton, showDialog, useRefreshTick, useRequest } from '../shared/index.js';
import { FederationAdviceSection } from './advice.jsx';
import { MountPointsSection } from './mount-points.jsx';
import { SubtreeMoveDialog } from './move-dialog.jsx';
import { SubtreeMovesSection } from './moves.jsx';
import { NameserviceCard } from './nameservice.jsx';

const READ_EVERY_MS = 2000;

/** The federation page: subtree ownership, the load of each nameservice, and subtree moves. */
export function FederationPage() {
  const [changes, setChanges] = useState(0);
  const changed = () => setChanges((before) => before + 1);
  const ticks = useRefreshTick(READ_EVERY_MS);
  const { value: now, failure } = useRequest(
    () => getJson<FederationStatus>('/federation'),
    [actingUserName.value, ticks, changes],
  );
  const openMoveDialog = (path: string) =>
    now && showDialog(<SubtreeMoveDialog federation={now} path={path} done={changed} />);
  return (
    <div class="page federation">
      <header class="page-title">
        <h1>Federation</h1>
        <PermissionGatedButton refusal={superuserRequiredReason()} onClick={() => openMoveDialog('')}>
          Move a directory
        </PermissionGatedButton>
      </header>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {now !== undefined && (
        <>
          {now.problem !== null && (
            <p class="failure">{now.problem}. This page shows this namenode's copy of the mount table.</p>
          )}
          {now.controller !== null && <FederationAdviceSection controller={now.controller} changed={changed} />}
          <section aria-labelledby="nameservices-title">
            <h2 id="nameservices-title">Nameservices</h2>
            <div class="nameservices">
              {now.nameservices.map((nameservice) => (
                <NameserviceCard key={nameservice.name} federation={now} nameservice={nameservice} />
              ))}
            </div>
          </section>
          {now.hasPaths ? (
            <MountPointsSection federation={now} askMove={openMoveDialog} />
          ) : (
            <p class="muted">Only a superuser sees the mount points, the moves and the advice about directories.</p>
          )}
          {now.moves.length > 0 && <SubtreeMovesSection moves={now.moves} changed={changed} />}
        </>
      )}
    </div>
  );
}
