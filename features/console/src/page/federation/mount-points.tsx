import type { Federation } from '../api/index.js';
import { FileLink, ownersText } from '../parts/index.js';
import { colorOf } from './colors.js';

interface MountPointsProps {
  readonly federation: Federation;
  readonly askMove: (path: string) => void;
}

/** The nameservices that own each mount point. Any other path belongs to the owner of its parent. */
export function MountPoints({ federation, askMove }: MountPointsProps) {
  return (
    <section aria-labelledby="mount-points-title">
      <h2 id="mount-points-title">Mount points</h2>
      <ul class="mount-points">
        {federation.mountPoints.map(({ path, owners }) => (
          <li key={path}>
            <FileLink path={path} />
            <span class="owners" title={ownersText(owners)}>
              {owners.map((owner) => (
                <span
                  key={owner.nameservice}
                  class={colorOf(federation, owner.nameservice)}
                  style={{ flexGrow: owner.percent }}
                >
                  {ownersText([owner])}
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
