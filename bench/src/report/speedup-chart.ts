/** Speedups of rfs under one heading. */
export interface SpeedupGroup {
  readonly title: string;
  readonly rows: readonly { readonly text: string; readonly speedup: number }[];
}

const WIDTH = 900;
const PLOT_LEFT = 490;
const PLOT_RIGHT = 850;
const TOP = 50;
const LINE_HEIGHT = 21;
/** A smaller difference is noise. */
const NOISE = 0.1;
/** Okabe and Ito's colours, which colour-blind readers can tell apart. */
const COLOURS = { ahead: '#0072b2', behind: '#d55e00', equal: '#999' };

/** An SVG with a bar from 1 to each speedup. The axis is logarithmic, so that twice and half as fast have the same length. */
export function renderSpeedupChart(title: string, groups: readonly SpeedupGroup[]): string {
  const exponents = groups.flatMap(({ rows }) => rows.map(({ speedup }) => Math.log2(speedup)));
  const [lowest, highest] = [Math.floor(Math.min(-1, ...exponents)), Math.ceil(Math.max(1, ...exponents))];
  const x = (speedup: number): number =>
    Math.round(PLOT_LEFT + ((PLOT_RIGHT - PLOT_LEFT) * (Math.log2(speedup) - lowest)) / (highest - lowest));
  const lines = groups.flatMap((group) => [
    `<text x="12" y="2" font-weight="bold">${group.title}</text>`,
    ...group.rows.map(
      ({ text, speedup }) =>
        `<text x="24">${text}</text><path d="M${x(1)} -4H${x(speedup)}" stroke="${colourOf(speedup)}" stroke-width="14"/>` +
        `<text x="${x(Math.max(1, speedup)) + 6}">${speedup.toFixed(1)}x</text>`,
    ),
  ]);
  const bottom = TOP + lines.length * LINE_HEIGHT + 8;
  const ticks = Array.from({ length: highest - lowest + 1 }, (_, at) => 2 ** (lowest + at));
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + 10}" font-family="sans-serif" font-size="12">`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="12" y="24" font-size="15" font-weight="bold">${title}</text>`,
    ...ticks.flatMap((tick) => [
      `<text x="${x(tick)}" y="${TOP}" text-anchor="middle" fill="#555">${tick}x</text>`,
      `<path d="M${x(tick)} ${TOP + 6}V${bottom}" stroke="${tick === 1 ? '#333' : '#e6e6e6'}"/>`,
    ]),
    ...lines.map((line, at) => `<g transform="translate(0 ${TOP + (at + 1) * LINE_HEIGHT})">${line}</g>`),
    '</svg>\n',
  ].join('\n');
}

function colourOf(speedup: number): string {
  if (Math.abs(speedup - 1) < NOISE) return COLOURS.equal;
  return speedup > 1 ? COLOURS.ahead : COLOURS.behind;
}
