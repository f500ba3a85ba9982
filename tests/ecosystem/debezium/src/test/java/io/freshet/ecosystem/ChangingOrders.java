// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The table orders of a database, with a workload of inserts, updates and deletes that follows its columns. Thread-safe. */
final class ChangingOrders implements AutoCloseable {
    /** The workload never changes the rows below this ID, so no later event repairs them. */
    private static final int FIRST_ACTIVE = 50;

    private static final int ROWS = 300;

    private final Connection database;
    private final Random random = new Random(1);
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> workload;

    /** By column, an SQL literal in which # stands for a number from 10 to 28. */
    private final Map<String, String> values = new LinkedHashMap<>();

    private String key = "id";
    private boolean isRunning;
    private volatile int changes;

    /** @param localTime the database's type for a timestamp without a zone */
    ChangingOrders(Connection database, String localTime) throws SQLException {
        this.database = database;
        execute("create table signals (id varchar(42) primary key, type varchar(32), data varchar(2048))");
        execute(
                "create table orders (id int primary key, shop int not null, zip int, quantity int, weight int, visits int,"
                        + " price decimal(8,2), due date, paid " + localTime + ", note varchar(20), legacy int)");
        List.of("shop", "zip", "quantity", "weight", "visits", "legacy").forEach(column -> values.put(column, "#"));
        values.putAll(
                Map.of("price", "#.25", "due", "'2026-01-#'", "paid", "'2026-02-# 10:00:#'", "note", "'Grüße #'"));
        for (int id = 0; id < ROWS; id++) {
            write(id);
        }
        workload = thread.scheduleWithFixedDelay(this::change, 0, 40, TimeUnit.MILLISECONDS);
    }

    synchronized int execute(String statement) throws SQLException {
        try (Statement sql = database.createStatement()) {
            return sql.executeUpdate(statement);
        }
    }

    private synchronized void change() {
        if (!isRunning) {
            return;
        }
        int id = random.nextInt(FIRST_ACTIVE, ROWS);
        try {
            if (random.nextInt(5) == 0) {
                execute("delete from orders where " + key + " = " + id);
            } else {
                write(id);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        changes++;
    }

    private void write(int id) throws SQLException {
        String number = Integer.toString(random.nextInt(10, 29));
        String assignments = values.entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
        String update = "update orders set %s where %s = %d".formatted(assignments, key, id);
        String insert = "insert into orders (%s, %s) values (%d, %s)"
                .formatted(key, String.join(", ", values.keySet()), id, String.join(", ", values.values()));
        if (execute(update.replace("#", number)) == 0) {
            execute(insert.replace("#", number));
        }
    }

    /** Alters the table between changes of the workload, which then continues. */
    void alter(String clause) throws SQLException {
        alter(clause, () -> {});
    }

    /** @param value the column's literal from now on; null if it is dropped */
    void alter(String clause, String column, String value) throws SQLException {
        alter(clause, () -> values.compute(column, (name, old) -> value));
    }

    private void alter(String clause, Runnable adaptWorkload) throws SQLException {
        awaitChanges();
        synchronized (this) {
            execute("alter table orders " + clause);
            adaptWorkload.run();
        }
        awaitChanges();
    }

    void rename(String from, String to) throws SQLException {
        alter("rename column " + from + " to " + to, () -> {
            if (from.equals(key)) {
                key = to;
            } else {
                values.put(to, values.remove(from));
            }
        });
    }

    void awaitChanges() {
        synchronized (this) {
            isRunning = true;
        }
        int target = changes + 10;
        await("the workload").atMost(Duration.ofSeconds(60)).until(() -> {
            if (workload.isDone()) {
                workload.get();
            }
            return changes >= target;
        });
    }

    synchronized List<String> columns() {
        List<String> columns = new ArrayList<>(List.of(key));
        columns.addAll(values.keySet());
        return columns;
    }

    /** Stops the workload, and returns the {@link #columns} of all rows. */
    synchronized List<List<String>> stopAndRead() throws SQLException {
        isRunning = false;
        List<List<String>> rows = new ArrayList<>();
        try (Statement sql = database.createStatement();
                ResultSet result = sql.executeQuery("select * from orders")) {
            while (result.next()) {
                List<String> row = new ArrayList<>();
                for (String column : columns()) {
                    row.add(result.getString(column));
                }
                rows.add(row);
            }
        }
        return rows;
    }

    @Override
    public synchronized void close() throws SQLException {
        isRunning = false;
        thread.shutdown();
        database.close();
    }
}
