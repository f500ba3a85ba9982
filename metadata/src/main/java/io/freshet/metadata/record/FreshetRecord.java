// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.TaggedFields;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * A record of ours in the metadata log. Integers are big-endian and of fixed width; lists start with an int count. Version 1 of
 * every kind is version 0 followed by {@link TaggedFields}, and is written only for a record that has any. Not changed after it was
 * read or built.
 */
public abstract sealed class FreshetRecord implements ApiMessage
        permits StreamRecord,
                RemoveStreamRecord,
                ObjectRecord,
                TrimStreamRecord,
                ForgetObjectsRecord,
                NextIdsRecord,
                RowsRecord,
                NamedWalRecord,
                SealWalRecord,
                ReplaceSegmentsRecord,
                MemberRecord,
                PendingReassignmentRecord,
                LaneChangedRecord,
                RegistryRecord,
                RecipientRecord,
                OmittedRecord,
                StreamEndsRecord,
                RebindStreamsRecord,
                EntryRecord {
    /** The first of the api keys that are ours; Kafka's own are far below. */
    public static final short FIRST_API_KEY = 20001;

    private static final short TAGGED_VERSION = 1;

    private final short apiKey;

    FreshetRecord(int apiKey) {
        this.apiKey = (short) apiKey;
    }

    /** An empty record of the kind {@code apiKey}, to be read into. */
    public static FreshetRecord forApiKey(short apiKey) {
        return switch (apiKey) {
            case StreamRecord.API_KEY -> new StreamRecord();
            case RemoveStreamRecord.API_KEY -> new RemoveStreamRecord();
            case ObjectRecord.API_KEY -> new ObjectRecord();
            case TrimStreamRecord.API_KEY -> new TrimStreamRecord();
            case ForgetObjectsRecord.API_KEY -> new ForgetObjectsRecord();
            case NextIdsRecord.API_KEY -> new NextIdsRecord();
            case RowsRecord.API_KEY -> new RowsRecord();
            case OpenWalRecord.API_KEY -> new OpenWalRecord();
            case PlaceWalRecord.API_KEY -> new PlaceWalRecord();
            case TrimWalRecord.API_KEY -> new TrimWalRecord();
            case SealWalRecord.API_KEY -> new SealWalRecord();
            case RetireWalRecord.API_KEY -> new RetireWalRecord();
            case ReplaceSegmentsRecord.API_KEY -> new ReplaceSegmentsRecord();
            case MemberRecord.API_KEY -> new MemberRecord();
            case PendingReassignmentRecord.API_KEY -> new PendingReassignmentRecord();
            case LaneChangedRecord.API_KEY -> new LaneChangedRecord();
            case CatalogRecord.API_KEY -> new CatalogRecord();
            case LinkRecord.API_KEY -> new LinkRecord();
            case RegistryRecord.API_KEY -> new RegistryRecord();
            case RecipientRecord.API_KEY -> new RecipientRecord();
            case OmittedRecord.API_KEY -> new OmittedRecord();
            case StreamEndsRecord.API_KEY -> new StreamEndsRecord();
            case UndoRecord.API_KEY -> new UndoRecord();
            case RebindStreamsRecord.API_KEY -> new RebindStreamsRecord();
            default ->
                throw new UnsupportedVersionException("Unknown metadata record kind " + apiKey
                        + ": it was written by a newer version; upgrade this node");
        };
    }

    /** This record as the log takes it, at the oldest version that can hold it. */
    public final ApiMessageAndVersion versioned() {
        return new ApiMessageAndVersion(this, tags().isEmpty() ? 0 : TAGGED_VERSION);
    }

    /** The level of {@link FreshetVersion} that this record requires, with its tagged fields. */
    public final int requiredLevel() {
        return tags().isEmpty() ? since() : Math.max(since(), FreshetVersion.TAGGED_FIELDS);
    }

    /** The level of {@link FreshetVersion} from which on this kind may be written. */
    public short since() {
        return FreshetVersion.SINGLE;
    }

    abstract int sizeBytes();

    abstract void encode(Writable out);

    abstract void decode(Readable in);

    TaggedFields tags() {
        return TaggedFields.NONE;
    }

    /** Called after {@link #decode} if the record has tagged fields. */
    void decodeTags(TaggedFields tags) {}

    @Override
    public final short apiKey() {
        return apiKey;
    }

    @Override
    public final short lowestSupportedVersion() {
        return 0;
    }

    @Override
    public final short highestSupportedVersion() {
        return TAGGED_VERSION;
    }

    @Override
    public final void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        check(version);
        size.addBytes(sizeBytes() + (version == TAGGED_VERSION ? tags().encode().remaining() : 0));
    }

    @Override
    public final void write(Writable out, ObjectSerializationCache cache, short version) {
        check(version);
        encode(out);
        if (version == TAGGED_VERSION) {
            out.writeByteBuffer(tags().encode());
        }
    }

    @Override
    public final void read(Readable in, short version) {
        check(version);
        decode(in);
        if (version == TAGGED_VERSION) {
            decodeTags(TaggedFields.decode(in.readByteBuffer(in.remaining())));
        }
    }

    @Override
    public final List<RawTaggedField> unknownTaggedFields() {
        return new ArrayList<>();
    }

    @Override
    public final Message duplicate() {
        return this;
    }

    private void check(short version) {
        if (version < 0 || version > TAGGED_VERSION) {
            throw new UnsupportedVersionException("Metadata record kind " + apiKey + " has unsupported version "
                    + version + ": it was written by a newer version; upgrade this node");
        }
    }
}
