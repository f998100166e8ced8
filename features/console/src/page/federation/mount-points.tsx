import type { FederationStatus } from '../api/index.js';
import { FileLink, formatOwningNameservices } from '../shared/index.js';
import { nameserviceColorClass } from './colors.js';

interface MountPointsProps {
  readonly federation: FederationStatus;
  readonly askMove: (path: string) => void;
}

/** The nameservices that own each mount point. Any other path belongs to the owner of its parent. */
export function MountPointsSection({ federation, askMove }: MountPointsProps) {
  return (
    <section aria-labelledby="mount-points-title">
      <h2 id="mount-points-title">Mount points</h2>
      <ul class="mount-points">
        {federation.mountPoints.map(({ path, owners }) => (
          <li key={path}>
            <FileLink path={path} />
            <span class="owners" title={formatOwningNameservices(owners)}>
              {owners.map((owner) => (
                <span
                  key={owner.nameservice}
                  class={nameserviceColorClass(federation, owner.nameservice)}
                  style={{ flexGrow: owner.percent }}
                >
                  {formatOwningNameservices([owner])}
                </span>
              ))}
            </span>
            <button type="button" aria-label={`Move ${path}`} onClick={() => askMove(path)}>
              Move
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
