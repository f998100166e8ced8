import { connect, HdfsError } from 'rfs-hdfs-client';

await using fs = await connect();
try {
  await fs.readFile('/missing.json', { encoding: 'utf8', signal: AbortSignal.timeout(60_000) });
} catch (error) {
  if (!(error instanceof HdfsError) || error.code !== 'ENOENT') throw error;
  console.log(error.code, error.syscall, error.path, error.exception);
}
