import { formatBytes } from './format.js';

interface SharesProps {
  readonly totalBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
  /** The part of the used bytes that deleted files take. */
  readonly deletedBytes?: number;
}

/** Space in parts that add up: files, deleted files, everything else (other files, reserved space), and what is free. */
export function CapacityBreakdown({ totalBytes, usedBytes, remainingBytes, deletedBytes = 0 }: SharesProps) {
  const otherBytes = Math.max(0, totalBytes - usedBytes - remainingBytes);
  // Compression can make the replicas smaller than the namespace says.
  const liveBytes = Math.max(0, usedBytes - deletedBytes);
  const width = (bytes: number) => ({ width: `${totalBytes === 0 ? 0 : (100 * bytes) / totalBytes}%` });
  return (
    <span class="shares">
      <span class="shares-bar">
        <i class="used" style={width(liveBytes)} />
        <i class="deleted" style={width(usedBytes - liveBytes)} />
        <i class="other" style={width(otherBytes)} />
      </span>
      <span>
        <i class="used" /> {formatBytes(liveBytes)} DFS used
      </span>
      {deletedBytes > 0 && (
        <span title="Deleted files that can be undeleted. They are purged when the space is needed">
          <i class="deleted" /> {formatBytes(deletedBytes)} retained for undelete
        </span>
      )}
      <span title="Other files on the same disks, and reserved space">
        <i class="other" /> {formatBytes(otherBytes)} non-DFS used
      </span>
      <span>
        <i /> {formatBytes(remainingBytes)} free
      </span>
    </span>
  );
}
