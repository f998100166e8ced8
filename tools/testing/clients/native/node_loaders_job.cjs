// What node_loaders.sh runs in each environment. It has no imports, so that each loader treats only the client.
module.exports = async ({ connect, HdfsError }) => {
  const check = (holds, what) => {
    if (!holds) throw new Error(`wrong: ${what}`);
  };
  const fs = await connect();
  const bytes = Buffer.alloc(5_000_001, 'a text whose length does not divide a chunk');
  for (const directory of ['/plain', '/coded']) {
    const path = `${directory}/${process.pid}`;
    await fs.writeFile(path, 'old');
    await fs.writeFile(path, bytes, { blockSize: 1 << 21, signal: AbortSignal.timeout(60_000) });
    check(bytes.equals(await fs.readFile(path)), `the content in ${directory}`);
  }
  const log = `/plain/${process.pid}.log`;
  await new Promise((resolve, reject) => fs.createWriteStream(log).on('error', reject).end('one\n', resolve));
  await fs.appendFile(log, 'two\n');
  const lines = [];
  for await (const line of (await fs.open(log)).readLines()) lines.push(line);
  check(lines.join() === 'one,two', 'the lines');
  const error = await fs.stat('/none').catch((error) => error);
  check(error instanceof HdfsError && error.code === 'ENOENT', 'the error');
  // The process must end without `close`.
  return `passed as ${fs.user}`;
};
