// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** SCRAM credentials from the metadata files of a KRaft cluster. Kafka's API does not return them. */
public record SourceUsers(List<Credential> credentials) {
    @SuppressWarnings("ArrayRecordComponent") // Only serialized, never compared.
    public record Credential(
            String user, byte mechanism, byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {
        public UserScramCredentialRecord toRecord() {
            return new UserScramCredentialRecord()
                    .setName(user)
                    .setMechanism(mechanism)
                    .setSalt(salt)
                    .setStoredKey(storedKey)
                    .setServerKey(serverKey)
                    .setIterations(iterations);
        }

        @Override
        public String toString() {
            return user;
        }
    }

    /** @param existing users that already had a credential, and were left unchanged */
    public record Imported(List<String> imported, List<String> existing) {}

    /**
     * Replays a snapshot and the log segments after it, in the given order. INVALID if a file is anything else.
     */
    public static SourceUsers read(List<Path> files, Predicate<String> isSelected) {
        Map<String, Credential> credentials = new TreeMap<>();
        for (Path file : files) {
            if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
                throw new FreshetException(
                        ErrorKind.INVALID, "Cannot read the file " + file + "; check its path and permissions");
            }
            try (FileRecords records = FileRecords.open(file.toFile(), false)) {
                replay(records, credentials);
            } catch (IOException | RuntimeException e) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        file + " is not a complete KRaft snapshot or log segment. Copy the "
                                + ".checkpoint or .log file again from the source's __cluster_metadata-0 directory.",
                        e);
            }
        }
        return new SourceUsers(credentials.values().stream()
                .filter(credential -> isSelected.test(credential.user))
                .toList());
    }

    private static void replay(FileRecords records, Map<String, Credential> credentials) throws IOException {
        long size = 0;
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            size += batch.sizeInBytes();
            if (!batch.isControlBatch()) {
                batch.forEach(record -> apply(record.value(), credentials));
            }
        }
        if (size != records.sizeInBytes()) {
            throw new IOException("The last batch is incomplete");
        }
    }

    /** Other types of records are not parsed, so those of newer versions of Kafka do no harm. */
    private static void apply(ByteBuffer value, Map<String, Credential> credentials) {
        ByteBufferAccessor in = new ByteBufferAccessor(value);
        if (in.readUnsignedVarint() != 1) {
            throw new IllegalArgumentException("Unknown frame version");
        }
        int type = in.readUnsignedVarint();
        short version = (short) in.readUnsignedVarint();
        if (type == MetadataRecordType.USER_SCRAM_CREDENTIAL_RECORD.id()) {
            UserScramCredentialRecord added = new UserScramCredentialRecord(in, version);
            credentials.put(
                    added.name() + " " + added.mechanism(),
                    new Credential(
                            added.name(),
                            added.mechanism(),
                            added.salt(),
                            added.storedKey(),
                            added.serverKey(),
                            added.iterations()));
        } else if (type == MetadataRecordType.REMOVE_USER_SCRAM_CREDENTIAL_RECORD.id()) {
            RemoveUserScramCredentialRecord removed = new RemoveUserScramCredentialRecord(in, version);
            credentials.remove(removed.name() + " " + removed.mechanism());
        }
    }

    /** Imports all or nothing. It blocks. */
    public Imported importInto(FeatureContext broker) {
        List<String> existing = Calls.await(broker.metadata()
                .controller()
                .importScramCredentials(
                        credentials.stream().map(Credential::toRecord).toList()));
        Set<String> imported =
                new TreeSet<>(credentials.stream().map(Credential::user).toList());
        existing.forEach(imported::remove);
        return new Imported(List.copyOf(imported), existing);
    }
}
