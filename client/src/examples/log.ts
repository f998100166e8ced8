import { connect } from 'rfs-hdfs-client';

await using fs = await connect();
await using log = await fs.open('/logs/orders.log', 'a');
await log.write('order 1 paid\n');
await log.hflush();
// The file is still open, but the line is on the datanodes, and every new reader sees it.
console.log(await fs.readFile('/logs/orders.log', 'utf8'));
