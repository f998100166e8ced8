import java.io.File;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Works with a table of HBase. `write` makes 8000 rows, of which a snapshot has 5000. `check` prints what is there.
 * `write FILE` then adds rows as long as the local FILE exists, and prints the total after each.
 */
public class Rows {
  private static final TableName TABLE = TableName.valueOf("rows");
  private static final TableName CLONE = TableName.valueOf("clone");
  private static final byte[] FAMILY = Bytes.toBytes("f");

  public static void main(String[] arguments) throws Exception {
    try (Connection connection = ConnectionFactory.createConnection(HBaseConfiguration.create());
        Admin admin = connection.getAdmin()) {
      if (arguments[0].equals("write")) {
        admin.createTable(TableDescriptorBuilder.newBuilder(TABLE)
            .setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY)).build(), new byte[][] {Bytes.toBytes("5")});
        write(connection, 0, 5000);
        admin.snapshot("first", TABLE);
        write(connection, 5000, 8000);
        for (int rows = 8000; arguments.length > 1 && new File(arguments[1]).exists(); rows++) {
          write(connection, rows, rows + 1);
          System.out.println(rows + 1);
          Thread.sleep(20);
        }
        return;
      }
      int rows = count(connection, TABLE);
      admin.majorCompact(TABLE);
      admin.cloneSnapshot("first", CLONE);
      admin.disableTable(TABLE);
      admin.deleteTable(TABLE);
      System.out.println(rows + " rows, " + count(connection, CLONE) + " in the snapshot");
    }
  }

  private static void write(Connection connection, int from, int to) throws Exception {
    List<Put> puts = IntStream.range(from, to)
        .mapToObj(i -> new Put(Bytes.toBytes(String.valueOf(i))).addColumn(FAMILY, FAMILY, new byte[500])).toList();
    try (Table table = connection.getTable(TABLE)) {
      for (int i = 0; i < puts.size(); i += 100) table.put(puts.subList(i, Math.min(i + 100, puts.size())));
    }
  }

  private static int count(Connection connection, TableName name) throws Exception {
    int rows = 0;
    try (Table table = connection.getTable(name); ResultScanner scanner = table.getScanner(new Scan())) {
      for (Result row : scanner) if (!row.isEmpty()) rows++;
    }
    return rows;
  }
}
