// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.encryption.EncryptionManager;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.SupportsStorageCredentials;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations of a table whose vended credentials are replaced, by loading the table again, after half of their lifetime. Iceberg renews
 * them only if the catalog returns an endpoint for that. Thread-safe if {@code table} is.
 */
final class RenewingOperations implements TableOperations {
    private static final Logger LOG = LoggerFactory.getLogger(RenewingOperations.class);
    /** Nessie's signer endpoint contains a signature that expires. */
    private static final Pattern TOKEN_KEY =
            Pattern.compile("signer\\.endpoint|s3\\.session-token|gcs\\.oauth2\\.token|adls\\.sas-token\\..+");

    private static final Pattern EXPIRY_KEY = Pattern.compile(
            "s3\\.session-token-expires-at-ms|gcs\\.oauth2\\.token-expires-at|adls\\.sas-token-expires-at-ms\\..+|expiration-time");

    /** Half of the minimum lifetime of an AWS session. */
    private static final long UNKNOWN_EXPIRY_MS = TimeUnit.SECONDS.toMillis(450);

    private static final long MIN_INTERVAL_MS = 10_000;

    /** Each renewal follows half of a lifetime, so older credentials have expired. */
    private static final int MAX_RETAINED_TABLES = 8;

    private final TableOperations table;
    private final Supplier<FileIO> files;

    RenewingOperations(TableOperations table, Supplier<Table> loader, Clock clock) {
        this(table, new Renewal(table, loader, clock));
    }

    private RenewingOperations(TableOperations table, Supplier<FileIO> files) {
        this.table = table;
        this.files = files;
    }

    private static final class Renewal implements Supplier<FileIO> {
        private final String uuid;
        private final Supplier<Table> loader;
        private final Clock clock;

        /** Iceberg closes the file access of a table that is no longer referenced, and streams may still use it. */
        private final List<Table> loaded = new ArrayList<>();

        private FileIO files;
        private long renewAtMs;

        Renewal(TableOperations table, Supplier<Table> loader, Clock clock) {
            this.uuid = String.valueOf(table.current().uuid());
            this.loader = loader;
            this.clock = clock;
            files = table.io();
            renewAtMs = renewAtMs(files, clock.wallMs());
        }

        @Override
        public synchronized FileIO get() {
            if (clock.wallMs() >= renewAtMs) {
                try {
                    Table again = loader.get();
                    if (uuid.equals(String.valueOf(TopicBinding.metadata(again).uuid()))) {
                        if (loaded.size() == MAX_RETAINED_TABLES) {
                            loaded.remove(0);
                        }
                        loaded.add(again);
                        files = again.io();
                    }
                } catch (RuntimeException e) {
                    LOG.warn("Failed to renew the credentials for the files of a table; will retry: {}", e.toString());
                }
                renewAtMs = renewAtMs(files, clock.wallMs());
            }
            return files;
        }

        private static long renewAtMs(FileIO files, long nowMs) {
            List<Map<String, String>> configs = new ArrayList<>(List.of(files.properties()));
            if (files instanceof SupportsStorageCredentials vended) {
                vended.credentials().forEach(credential -> configs.add(credential.config()));
            }
            if (configs.stream().flatMap(config -> config.keySet().stream()).noneMatch(TOKEN_KEY.asMatchPredicate())) {
                return Long.MAX_VALUE;
            }
            OptionalLong expiresAtMs = configs.stream()
                    .flatMap(config -> config.entrySet().stream())
                    .filter(entry -> EXPIRY_KEY.matcher(entry.getKey()).matches())
                    .map(Map.Entry::getValue)
                    .filter(value -> value.matches("[0-9]{1,18}"))
                    .mapToLong(Long::parseLong)
                    .min();
            return nowMs
                    + (expiresAtMs.isEmpty()
                            ? UNKNOWN_EXPIRY_MS
                            : Math.max(MIN_INTERVAL_MS, (expiresAtMs.getAsLong() - nowMs) / 2));
        }
    }

    @Override
    public FileIO io() {
        return files.get();
    }

    @Override
    public TableOperations temp(TableMetadata uncommitted) {
        return new RenewingOperations(table.temp(uncommitted), files);
    }

    @Override
    public TableMetadata current() {
        return table.current();
    }

    @Override
    public TableMetadata refresh() {
        return table.refresh();
    }

    @Override
    public void commit(TableMetadata base, TableMetadata metadata) {
        table.commit(base, metadata);
    }

    @Override
    public EncryptionManager encryption() {
        return table.encryption();
    }

    @Override
    public String metadataFileLocation(String fileName) {
        return table.metadataFileLocation(fileName);
    }

    @Override
    public LocationProvider locationProvider() {
        return table.locationProvider();
    }

    @Override
    public long newSnapshotId() {
        return table.newSnapshotId();
    }

    @Override
    public boolean requireStrictCleanup() {
        return table.requireStrictCleanup();
    }
}
