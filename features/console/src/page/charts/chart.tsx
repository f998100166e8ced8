import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { formatDateTime, formatShortTime } from '../shared/index.js';
import type { TimeSeriesData } from './time-series.js';

export interface ChartDefinition {
  readonly title: string;
  /** The text of each line, by the name of its series. */
  readonly lines: Readonly<Record<string, string>>;
  readonly write: (value: number) => string;
  /** The allowed intervals between grid lines; by default any round number. */
  readonly steps?: readonly number[];
}

const HEIGHT_PX = 170;
/** Round numbers of bytes are powers of two. */
export const BYTE_AXIS_STEPS = Array.from({ length: 63 }, (_value, power) => 2 ** power);
/** Integer grid intervals (1, 2, 5, 10, ...), for counts. */
export const INTEGER_AXIS_STEPS = Array.from({ length: 15 }, (_value, power) =>
  [1, 2, 5].map((digit) => digit * 10 ** power),
).flat();
const AXIS_PX = 72;
/** The minimum span of the time axis, so that the first samples of a new cluster are not stretched across it. */
const MIN_S = 300;
/** The key that synchronizes the cursor across all charts. */
const TOGETHER = 'overview';

/** A time series chart. The values at the cursor, or else the latest values, are shown above it. */
export function TimeSeriesChart({ kind, data }: { readonly kind: ChartDefinition; readonly data: TimeSeriesData }) {
  const { title, lines, write } = kind;
  const [pointed, setPointed] = useState<number>();
  const time = pointed === undefined ? undefined : data.times[pointed];
  const place = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot | undefined>(undefined);
  const newest = useRef(data);
  newest.current = data;
  useEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const draw = () => {
      chart.current?.destroy();
      const options = optionsFor(element, kind, setPointed);
      chart.current = new uPlot(options, valuesOf(newest.current, lines), element);
    };
    draw();
    const sizes = new ResizeObserver(() => chart.current?.setSize({ width: element.clientWidth, height: HEIGHT_PX }));
    sizes.observe(element);
    // Colours are drawn into the canvas, so a theme change requires a redraw.
    const themes = new MutationObserver(draw);
    themes.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    const system = matchMedia('(prefers-color-scheme: dark)');
    system.addEventListener('change', draw);
    return () => {
      sizes.disconnect();
      themes.disconnect();
      system.removeEventListener('change', draw);
      chart.current?.destroy();
      chart.current = undefined;
    };
  }, [kind]);
  useEffect(() => chart.current?.setData(valuesOf(data, lines)), [data, lines]);
  return (
    <figure class="chart">
      <figcaption>
        <h3>{title}</h3>
        {time !== undefined && <span class="chart-value">{formatShortTime(time * 1000, Date.now())}</span>}
        {Object.entries(lines).map(([of, text], index) => (
          <span key={of} class="chart-value">
            <i class={`line-${index}`} />
            {text} <strong>{valueText(data.series[of] ?? [], pointed, write)}</strong>
          </span>
        ))}
      </figcaption>
      <div ref={place} aria-hidden="true" />
    </figure>
  );
}

function valueText(
  values: readonly (number | null)[],
  at: number | undefined,
  write: ChartDefinition['write'],
): string {
  const value = at === undefined ? values.findLast((each) => each !== null) : values[at];
  return value === undefined || value === null ? '–' : write(value);
}

function valuesOf({ times, series }: TimeSeriesData, lines: ChartDefinition['lines']): uPlot.AlignedData {
  return [times, ...Object.keys(lines).map((of) => series[of])] as uPlot.AlignedData;
}

function optionsFor(
  element: HTMLElement,
  { lines, write, steps }: ChartDefinition,
  point: (index: number | undefined) => void,
): uPlot.Options {
  const style = getComputedStyle(element);
  const color = (name: string) => paintable(element, style.getPropertyValue(name));
  const axis = { stroke: color('--muted'), font: '11px system-ui, sans-serif', ticks: { show: false } };
  return {
    width: element.clientWidth,
    height: HEIGHT_PX,
    legend: { show: false },
    cursor: { sync: { key: TOGETHER }, y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [({ cursor }) => point(cursor.idx ?? undefined)] },
    scales: {
      x: { range: (_chart, from, to) => [Math.min(from, to - MIN_S), to] },
      y: { range: (_chart, _least, most) => [0, most > 0 ? most * 1.1 : 1] },
    },
    axes: [
      { ...axis, grid: { show: false }, values: timeTexts, space: 70, size: 24 },
      {
        ...axis,
        grid: { stroke: color('--line'), width: 1 },
        values: (_chart, values) => values.map((value) => write(value).replace('.0 ', ' ')),
        size: AXIS_PX,
        space: 28,
        ...(steps && { incrs: [...steps] }),
      },
    ],
    series: [
      {},
      ...Object.keys(lines).map((_line, index) => ({
        stroke: color(`--line-${index}`),
        width: 1.5,
        points: { show: true, size: 4, filter: alone },
        ...(index === 0 && { fill: color('--area') }),
      })),
    ],
  };
}

/** The indexes of isolated values, which need a dot because no line segment shows them. */
function alone(chart: uPlot, line: number): number[] {
  const values = chart.data[line] ?? [];
  const lacks = (at: number) => values[at] === null || values[at] === undefined;
  return [...values.keys()].filter((at) => !lacks(at) && lacks(at - 1) && lacks(at + 1));
}

/** The time of day, and the date at midnight. */
function timeTexts(_chart: uPlot, seconds: readonly number[]): string[] {
  return seconds.map((each) => {
    const text = formatDateTime(each * 1000);
    return text.endsWith('00:00') ? text.slice(5, 10) : text.slice(11);
  });
}

/** Resolves a CSS colour for an element, because a canvas does not support `light-dark()`. */
function paintable(element: HTMLElement, value: string): string {
  const probe = document.createElement('span');
  probe.style.color = value;
  element.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
