/**
 * A number with commas and at most three decimals: "1,204.5". PERF: `Intl` and `toLocaleString` load the data of all
 * languages first, which takes 15 ms of CPU time in each process.
 */
export function formatThousands(value: number): string {
  const [whole = '', ...rest] = String(Number(value.toFixed(3))).split('.');
  return [whole.replace(/\B(?=(\d{3})+$)/g, ','), ...rest].join('.');
}
