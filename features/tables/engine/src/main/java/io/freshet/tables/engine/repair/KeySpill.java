// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.rows.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a repair affects, with their events and current rows, sorted on disk. These are temporary tables of SQLite, whose file
 * has no name, so a killed process leaves nothing behind. Keys are digests of equal length. Used by one thread.
 */
final class KeySpill implements AutoCloseable {
    private static final int FILTER_MASK = (1 << 27) - 1;
    private static final String ORIGIN = "part INTEGER, off INTEGER, time INTEGER, position INTEGER";

    private final Connection database;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    /** Spares most lookups of absent keys. */
    private final BitSet filter = new BitSet();

    private long records;

    /** The table's row of a key: the latest one, if there are several. */
    record Row(Origin origin, int count) {}

    /** Receives the events in the order of their keys, partitions and offsets. */
    interface Reader {
        /** Returns whether to continue. */
        boolean accept(byte[] key, @Nullable Row row, KeyEvent event);
    }

    KeySpill() {
        try {
            database = DriverManager.getConnection("jdbc:sqlite::memory:");
            try (Statement statement = database.createStatement()) {
                statement.execute("PRAGMA temp_store = FILE");
                statement.execute("PRAGMA temp.journal_mode = OFF");
                statement.execute("PRAGMA temp.cache_size = -65536");
                statement.execute("CREATE TEMP TABLE records (id INTEGER PRIMARY KEY, data BLOB)");
                statement.execute(
                        "CREATE TEMP TABLE events (id BLOB, " + ORIGIN + ", kind INTEGER, unchanged TEXT,"
                                + " selected INTEGER, exposed INTEGER, record INTEGER, PRIMARY KEY (id, part, off)) WITHOUT ROWID");
                statement.execute(
                        "CREATE TEMP TABLE live (id BLOB PRIMARY KEY, " + ORIGIN + ", copies INTEGER) WITHOUT ROWID");
            }
            database.setAutoCommit(false);
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    boolean contains(byte[] key) {
        if (!filter.get(bit(key))) {
            return false;
        }
        try (ResultSet found =
                bind("SELECT 1 FROM events WHERE id = ? LIMIT 1", key).executeQuery()) {
            return found.next();
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    private static int bit(byte[] key) {
        return ByteBuffer.wrap(key).getInt() & FILTER_MASK;
    }

    void add(byte[] key, KeyEvent event) {
        filter.set(bit(key));
        Origin origin = event.origin();
        update(
                "INSERT OR IGNORE INTO events VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                key,
                origin.partition(),
                origin.offset(),
                origin.timestampMs(),
                origin.position(),
                event.kind().ordinal(),
                event.unchanged().stream().map(String::valueOf).collect(Collectors.joining(",")),
                event.isSelected(),
                event.isExposed(),
                event.recordId());
    }

    @Nullable
    Row row(byte[] key) {
        try (ResultSet found = bind("SELECT part, off, time, position, copies FROM live WHERE id = ?", key)
                .executeQuery()) {
            return found.next() ? new Row(origin(found, 1), found.getInt(5)) : null;
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    void setRow(byte[] key, @Nullable Row row) {
        if (row == null) {
            update("DELETE FROM live WHERE id = ?", key);
            return;
        }
        Origin origin = row.origin();
        update(
                "INSERT OR REPLACE INTO live VALUES (?, ?, ?, ?, ?, ?)",
                key,
                origin.partition(),
                origin.offset(),
                origin.timestampMs(),
                origin.position(),
                row.count());
    }

    /** Reads the keys from {@code start} up to, and without, {@code end}; false if the reader has stopped before. */
    boolean read(byte[] start, byte[] end, Reader reader) {
        String query = "SELECT e.id, e.part, e.off, e.time, e.position, kind, unchanged, selected, exposed, record,"
                + " l.part, l.off, l.time, l.position, copies FROM events e LEFT JOIN live l ON l.id = e.id"
                + " WHERE e.id >= ? AND e.id < ? ORDER BY e.id, e.part, e.off";
        try (ResultSet found = bind(query, start, end).executeQuery()) {
            KeyEvent.Kind[] kinds = KeyEvent.Kind.values();
            while (found.next()) {
                int copies = found.getInt(15);
                boolean continues = reader.accept(
                        found.getBytes(1),
                        copies == 0 ? null : new Row(origin(found, 11), copies),
                        new KeyEvent(
                                origin(found, 2),
                                kinds[found.getInt(6)],
                                ids(found.getString(7)),
                                found.getBoolean(8),
                                found.getBoolean(9),
                                found.getLong(10)));
                if (!continues) {
                    return false;
                }
            }
            return true;
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    private static Origin origin(ResultSet row, int first) throws SQLException {
        return new Origin(row.getInt(first), row.getLong(first + 1), row.getLong(first + 2), row.getLong(first + 3));
    }

    private static Set<Integer> ids(String text) {
        return text.isEmpty()
                ? Set.of()
                : Arrays.stream(text.split(",")).map(Integer::valueOf).collect(Collectors.toSet());
    }

    /** Returns the ID for {@link KeyEvent#recordId}. */
    long store(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        int size = size(record.key()) + size(record.value());
        for (Header header : record.headers()) {
            size += size(header.key().getBytes(StandardCharsets.UTF_8)) + size(header.value());
        }
        ByteBuffer data = ByteBuffer.allocate(size);
        put(data, record.key());
        put(data, record.value());
        for (Header header : record.headers()) {
            put(data, header.key().getBytes(StandardCharsets.UTF_8));
            put(data, header.value());
        }
        records++;
        update("INSERT INTO records VALUES (?, ?)", records, data.array());
        return records;
    }

    private static int size(byte @Nullable [] bytes) {
        return Integer.BYTES + (bytes == null ? 0 : bytes.length);
    }

    private static void put(ByteBuffer data, byte @Nullable [] bytes) {
        data.putInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            data.put(bytes);
        }
    }

    ConsumerRecord<byte @Nullable [], byte @Nullable []> record(String topic, KeyEvent event) {
        ByteBuffer data;
        try (ResultSet found =
                bind("SELECT data FROM records WHERE id = ?", event.recordId()).executeQuery()) {
            found.next();
            data = ByteBuffer.wrap(found.getBytes(1));
        } catch (SQLException e) {
            throw failed(e);
        }
        byte[] key = take(data);
        byte[] value = take(data);
        RecordHeaders headers = new RecordHeaders();
        while (data.hasRemaining()) {
            headers.add(new String(take(data), StandardCharsets.UTF_8), take(data));
        }
        Origin origin = event.origin();
        return new ConsumerRecord<>(
                topic,
                origin.partition(),
                origin.offset(),
                origin.timestampMs(),
                TimestampType.CREATE_TIME,
                key == null ? -1 : key.length,
                value == null ? -1 : value.length,
                key,
                value,
                headers,
                Optional.empty());
    }

    private static byte @Nullable [] take(ByteBuffer data) {
        int length = data.getInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        data.get(bytes);
        return bytes;
    }

    private void update(String sql, Object... values) {
        try {
            PreparedStatement statement = bind(sql, values);
            statement.addBatch(); // unlike executeUpdate, a batch does not query the generated keys
            statement.executeBatch();
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    private PreparedStatement bind(String sql, Object... values) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = database.prepareStatement(sql);
            statements.put(sql, statement);
        }
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    private static FreshetException failed(SQLException e) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Cannot use the temporary file of the repair: " + e.getMessage()
                        + ". Set TMPDIR to a directory with room for the records, or select fewer records",
                e);
    }

    @Override
    public void close() {
        try {
            database.close();
        } catch (SQLException e) {
            throw failed(e);
        }
    }
}
