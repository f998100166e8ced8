/** Reads /metrics of the rfs daemon at `http` (host:port). The result gives the value of a metric without labels. */
export async function readMetrics(http: string): Promise<(name: string) => number> {
  const text = await (await fetch(`http://${http}/metrics`)).text();
  return (name) => Number(new RegExp(`^${name} (\\S+)`, 'm').exec(text)?.[1]);
}
