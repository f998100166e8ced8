interface BarProps {
  /** Above 1 if a quota or limit is exceeded. */
  readonly share: number;
  readonly label?: string;
  /** True if the bar shows a share of a total, so that a high value is not a warning. */
  readonly part?: boolean;
}

/** A usage bar, which turns orange when nearly full. */
export function UsageBar({ share, label, part = false }: BarProps) {
  // A total of zero gives no finite share.
  const percent = Math.round(100 * (Number.isFinite(share) ? Math.max(0, share) : Number(share > 0)));
  return (
    <span class={percent >= 90 && !part ? 'bar full' : 'bar'} title={label}>
      <span>
        <i style={{ width: `${Math.min(100, percent)}%` }} />
      </span>
      <b>{percent} %</b>
    </span>
  );
}
