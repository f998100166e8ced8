interface BarProps {
  /** 0 to 1. */
  readonly share: number;
  readonly label?: string;
  /** True if the bar shows a share of a total, so that a high value is not a warning. */
  readonly part?: boolean;
}

/** A usage bar, which turns orange when nearly full. */
export function Bar({ share, label, part = false }: BarProps) {
  const percent = Math.round(100 * Math.min(1, Math.max(0, share)));
  return (
    <span class={percent >= 90 && !part ? 'bar full' : 'bar'} title={label}>
      <span>
        <i style={{ width: `${percent}%` }} />
      </span>
      <b>{percent} %</b>
    </span>
  );
}
