import { sizeText } from './format.js';

interface SharesProps {
  readonly totalBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
}

/** Space in three parts that add up: blocks, everything else (other files, reserved space), and what is free. */
export function SpaceShares({ totalBytes, usedBytes, remainingBytes }: SharesProps) {
  const otherBytes = Math.max(0, totalBytes - usedBytes - remainingBytes);
  const width = (bytes: number) => ({ width: `${totalBytes === 0 ? 0 : (100 * bytes) / totalBytes}%` });
  return (
    <span class="shares">
      <span class="shares-bar">
        <i class="used" style={width(usedBytes)} />
        <i class="other" style={width(otherBytes)} />
      </span>
      <span>
        <i class="used" /> {sizeText(usedBytes)} used
      </span>
      <span title="Other files on the same disks, and reserved space">
        <i class="other" /> {sizeText(otherBytes)} other
      </span>
      <span>
        <i /> {sizeText(remainingBytes)} free
      </span>
    </span>
  );
}
