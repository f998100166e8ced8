import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { connect } from 'rfs-hdfs-client';

await using fs = await connect(); // or connect('hdfs://namenode:8020')
await pipeline(createReadStream('a.csv'), fs.createWriteStream('/data/a.csv'));
for await (const entry of fs.opendir('/data')) console.log(entry.name, entry.stats.size);
