// SPDX-License-Identifier: Apache-2.0
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Opens the database in each argument with the RocksDB on the class path, and prints how many rows it can both scan and look up. */
public final class CountRocksDbRows {
    public static void main(String[] directories) throws RocksDBException {
        for (String directory : directories) {
            List<ColumnFamilyDescriptor> names = RocksDB.listColumnFamilies(new Options(), directory).stream()
                    .map(ColumnFamilyDescriptor::new)
                    .toList();
            List<ColumnFamilyHandle> families = new ArrayList<>();
            try (RocksDB db = RocksDB.open(directory, names, families)) {
                long count = 0;
                for (ColumnFamilyHandle family : families) {
                    try (RocksIterator rows = db.newIterator(family)) {
                        for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                            count += db.get(family, rows.key()) == null ? 0 : 1;
                        }
                        rows.status();
                    }
                }
                System.out.println("rows: " + count);
            }
        }
    }
}
