/** Lines that share a unit. Each has one value for each step on the x axis. */
interface Panel {
  readonly unit: string;
  readonly lines: readonly { readonly name: string; readonly values: readonly number[] }[];
}

const WIDTH = 860;
const LEFT = 50;
const RIGHT = 730;
const PANEL_HEIGHT = 140;
const PLOT_HEIGHT = 96;
const TICKS = 8;
/** Okabe and Ito's colours, which colour-blind readers can tell apart. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73'];

/**
 * An SVG with the panels below each other. Each y axis starts at zero.
 * @param marks steps at which a dashed line crosses all panels
 */
export function renderLineChart(panels: readonly Panel[], xUnit: string, marks: readonly number[]): string {
  const steps = panels[0]!.lines[0]!.values.length;
  const x = (step: number): number => Math.round(LEFT + ((RIGHT - LEFT) * step) / steps);
  const bottom = panels.length * PANEL_HEIGHT;
  const ticks = Array.from({ length: TICKS + 1 }, (_, tick) => Math.round((steps * tick) / TICKS));
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + 30}" font-family="sans-serif" font-size="12">`,
    `<title>${panels.map(({ unit }) => unit).join('; ')}</title>`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    ...panels.flatMap((panel, at) => drawPanel(panel, (at + 1) * PANEL_HEIGHT - 4, x)),
    ...marks.map((step) => `<path d="M${x(step)} 30V${bottom}" stroke="#888" stroke-dasharray="4"/>`),
    ...ticks.map((step) => `<text x="${x(step)}" y="${bottom + 16}" text-anchor="middle">${step}</text>`),
    `<text x="${RIGHT + 20}" y="${bottom + 16}">${xUnit}</text>`,
    '</svg>\n',
  ].join('\n');
}

function drawPanel({ unit, lines }: Panel, zeroY: number, x: (step: number) => number): string[] {
  const largest = Math.max(...lines.flatMap(({ values }) => values));
  const magnitude = 10 ** Math.floor(Math.log10(largest));
  const top = Math.ceil(largest / magnitude) * magnitude;
  const y = (value: number): number => Math.round(zeroY - (PLOT_HEIGHT * value) / top);
  return [
    `<text x="${LEFT}" y="${y(top) - 10}" font-weight="bold">${unit}</text>`,
    ...[0, top / 2, top].flatMap((value) => [
      `<path d="M${LEFT} ${y(value)}H${RIGHT}" stroke="#ddd"/>`,
      `<text x="${LEFT - 6}" y="${y(value) + 4}" text-anchor="end">${Number(value.toPrecision(3))}</text>`,
    ]),
    ...lines.flatMap(({ name, values }, at) => [
      `<polyline points="${values.map((value, step) => `${x(step + 1)},${y(value)}`).join(' ')}" fill="none" stroke="${COLOURS[at]}" stroke-width="1.5"/>`,
      `<text x="${RIGHT + 20}" y="${y(top) + 12 + 18 * at}" fill="${COLOURS[at]}">${name}</text>`,
    ]),
  ];
}
