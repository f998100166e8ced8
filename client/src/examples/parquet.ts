import { tableFromArrays, tableToIPC } from 'apache-arrow';
import { parquetReadObjects } from 'hyparquet';
import { Table, writeParquet } from 'parquet-wasm/node';
import { connect } from 'rfs-hdfs-client';

await using fs = await connect();

const trips = tableFromArrays({ id: Int32Array.of(1, 2, 3), km: Float64Array.of(2.5, 11, 0.75) });
await fs.writeFile('/tables/trips.parquet', writeParquet(Table.fromIPCStream(tableToIPC(trips, 'stream'))));

// A Parquet reader asks for ranges: the footer, and then only the wanted columns.
await using handle = await fs.open('/tables/trips.parquet');
const { size } = await handle.stat();
const file = {
  byteLength: size,
  async slice(start: number, end = size) {
    const bytes = new Uint8Array(end - start);
    await handle.read(bytes, { position: start });
    return bytes.buffer;
  },
};
console.log(await parquetReadObjects({ file, columns: ['km'] }));
