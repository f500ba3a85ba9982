// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.WireFormat;
import io.freshet.schemas.formats.SchemaErrors;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Parses one message. A first pass over the bytes, which builds nothing, rejects a message that would take too much memory. */
public final class ProtobufInput {
    /** Levels of messages. One level of a {@code google.protobuf.Struct} takes three. */
    public static final int MAX_DEPTH = 300;

    /** The library spends memory and time on each declared field of a message, so this many of them count as one value. */
    private static final int FIELDS_PER_VALUE = 32;

    private final ProtobufMessages messages;
    private final Budget budget;
    private final boolean isExact;
    private final CodedInputStream in;

    /** Throws if the message is too large. */
    public interface Budget {
        void count(int values, int depth);
    }

    private ProtobufInput(ProtobufMessages messages, Budget budget, boolean isExact, CodedInputStream in) {
        this.messages = messages;
        this.budget = budget;
        this.isExact = isExact;
        this.in = in;
    }

    /**
     * Parses {@code bytes} from {@code start} on. Fails with INVALID.
     *
     * @param isExact whether to reject what the library would misread: proto2 strings that are not UTF-8, and unresolved types
     */
    public static Message parse(
            ProtobufMessages messages, Descriptor type, byte[] bytes, int start, Budget budget, boolean isExact) {
        try {
            new ProtobufInput(messages, budget, isExact, stream(bytes, start)).scan(type, 0);
            CodedInputStream in = stream(bytes, start);
            DynamicMessage.Builder message = DynamicMessage.newBuilder(type).mergeFrom(in, messages.extensions());
            in.checkLastTagWas(0);
            return message.build();
        } catch (IOException | UninitializedMessageException e) {
            throw SchemaErrors.because("The data does not match its schema: " + e.getMessage());
        }
    }

    private static CodedInputStream stream(byte[] bytes, int start) {
        CodedInputStream in = CodedInputStream.newInstance(bytes, start, bytes.length - start);
        in.setRecursionLimit(MAX_DEPTH + 1);
        return in;
    }

    /** @param type null within an unknown group */
    private void scan(@Nullable Descriptor type, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw SchemaErrors.because("The data has more than " + MAX_DEPTH + " levels of nested messages");
        }
        if (type != null) {
            budget.count(type.toProto().getFieldCount() / FIELDS_PER_VALUE, depth);
        }
        for (int tag = in.readTag();
                tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP;
                tag = in.readTag()) {
            budget.count(1, depth);
            FieldDescriptor field = type == null ? null : messages.field(type, WireFormat.getTagFieldNumber(tag));
            if (isExact && field != null && ProtobufMessages.isUnresolved(field)) {
                throw messages.unresolved(field);
            }
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                scan(
                        field != null && field.getType() == FieldDescriptor.Type.GROUP ? field.getMessageType() : null,
                        depth + 1);
            } else if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                scanDelimited(field, tag, depth);
            } else {
                in.skipField(tag);
            }
        }
    }

    private void scanDelimited(FieldDescriptor field, int tag, int depth) throws IOException {
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            scan(field.getMessageType(), depth + 1);
            in.popLimit(outerLimit);
        } else if (field.isPackable()) {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            while (!in.isAtEnd()) {
                in.skipField(field.getLiteType().getWireType());
                budget.count(1, depth);
            }
            in.popLimit(outerLimit);
        } else if (isExact && field.getType() == FieldDescriptor.Type.STRING && !field.needsUtf8Check()) {
            if (!in.readBytes().isValidUtf8()) {
                throw SchemaErrors.because("The field " + field.getFullName()
                        + " is a string, but its value is not valid UTF-8; declare it as bytes");
            }
        } else {
            in.skipField(tag);
        }
    }
}
