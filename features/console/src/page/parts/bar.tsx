interface BarProps {
  /** 0 to 1. */
  readonly share: number;
  readonly label?: string;
  /** True for a part of a whole, of which no size is too much. */
  readonly part?: boolean;
}

/** How full something is; nearly full ones are orange. */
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
