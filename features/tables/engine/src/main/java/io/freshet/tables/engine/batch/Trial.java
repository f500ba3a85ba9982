// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.batch;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.catalog.CatalogErrors;
import io.freshet.tables.engine.columns.SchemaChange;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.TrialTable;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the records that pass all checks and still make a decoder, the schema change or the file writer throw. It writes records to a
 * {@link TrialTable} and halves each list that fails. That table writes to no store, so a store failure is never attributed to a record. Used by
 * one thread, for one commit.
 */
public final class Trial {
    private static final Logger LOG = LoggerFactory.getLogger(Trial.class);
    private static final String FILES_ID = "trial";

    private final Table table;
    private final RowSettings settings;
    private final Decoders decoders;
    private boolean hasWrittenRows;
    private boolean hasRejected;

    /**
     * Consecutive records that can be converted together, or a single one that cannot be written.
     *
     * @param reason why the record cannot be written; empty if the records passed
     */
    public record Part(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records, String reason) {}

    public Trial(Table table, RowSettings settings, Decoders decoders) {
        this.table = TrialTable.of(table);
        this.settings = settings;
        this.decoders = decoders;
    }

    /** Whether a record may have caused {@code error}. Failures of the store, the catalog or a registry have known kinds. */
    public static boolean isSuspicious(Throwable error) {
        if (error instanceof RuntimeException) {
            return CatalogErrors.of(error).kind() == ErrorKind.INTERNAL
                    || (error instanceof UncheckedIOException
                            && error.getCause() instanceof StreamConstraintsException);
        }
        return error instanceof StackOverflowError || error instanceof OutOfMemoryError;
    }

    /** The caller converts each part that passed on its own and in this order, so that the table gets the same columns as here. */
    public List<Part> split(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        List<Part> parts = new ArrayList<>();
        if (!records.isEmpty()) {
            split(records, parts);
        }
        return parts;
    }

    private void split(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records, List<Part> parts) {
        long readCount = TrialTable.readCount(table);
        try {
            write(records);
            parts.add(new Part(records, ""));
            return;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            boolean hasReadStore = TrialTable.readCount(table) > readCount;
            if (!isSuspicious(e) || (records.size() == 1 && hasReadStore)) {
                throw e;
            }
            if (records.size() == 1) {
                parts.add(new Part(records, reject(records.get(0), e)));
                return;
            }
        }
        split(records.subList(0, records.size() / 2), parts);
        split(records.subList(records.size() / 2, records.size()), parts);
    }

    private void write(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        Round round = new Round(table, settings, decoders, null, FILES_ID, Map.of());
        round.add(records);
        TableChange change = round.finish();
        Optional<SchemaChange> columns = change.columns();
        if (columns.isPresent()) {
            Transaction transaction = table.newTransaction();
            columns.get().applyTo(transaction);
            transaction.commitTransaction();
        }
        hasWrittenRows |= !change.added().isEmpty();
    }

    private String reject(ConsumerRecord<?, ?> record, Throwable error) {
        if (!hasWrittenRows) {
            requireWritable(record.topic(), error);
        }
        if (!hasRejected) {
            LOG.debug("Failed to write offset {} of {}-{}", record.offset(), record.topic(), record.partition(), error);
        }
        hasRejected = true;
        if (error instanceof OutOfMemoryError) {
            return "Writing the record needs more than the table writer's heap of "
                    + (Runtime.getRuntime().maxMemory() >> 20) + " MiB";
        }
        return error instanceof StackOverflowError
                ? "The record or its schema is nested too deeply to be written"
                : "Writing the record failed: " + error;
    }

    /** If even an empty row fails, the cause is the table, for example an invalid property, and not the record. */
    private void requireWritable(String topic, Throwable error) {
        try {
            Record empty = RowLayout.of(table).row(new ConsumerRecord<>(topic, 0, 0, null, null));
            RowFiles files = new RowFiles(FILES_ID);
            files.add(table, FileShape.of(table), empty, 0);
            files.finish();
            hasWrittenRows = true;
        } catch (RuntimeException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot write rows to the table " + table.name() + ": " + error
                            + ". Check the table's properties and required columns",
                    error);
        }
    }

    boolean hasRejected() {
        return hasRejected;
    }
}
