// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.formats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.freshet.table.columns.Unfit;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;

/** Messages of Protobuf as JSON for people, with the names that fields have in the schema; bytes are in Base64. */
record ProtobufText(ProtobufMessages messages) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    JsonNode read(byte[] bytes) {
        AvroInput input = new AvroInput(bytes);
        var message = messages.find(input);
        try {
            return object(DynamicMessage.parseFrom(message, Arrays.copyOfRange(bytes, input.position(), bytes.length)));
        } catch (InvalidProtocolBufferException e) {
            throw Unfit.because("The data does not match its schema: " + e.getMessage());
        }
    }

    private static JsonNode object(Message message) {
        ObjectNode object = JSON.objectNode();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated() || !field.hasPresence() || message.hasField(field)) {
                object.set(field.getName(), field(message.getField(field), field));
            }
        }
        return object;
    }

    private static JsonNode field(Object value, FieldDescriptor field) {
        if (!field.isRepeated()) {
            return single(value, field);
        }
        List<?> elements = (List<?>) value;
        if (field.isMapField()) {
            ObjectNode map = JSON.objectNode();
            for (Object element : elements) {
                Message entry = (Message) element;
                List<FieldDescriptor> parts = entry.getDescriptorForType().getFields();
                map.set(
                        String.valueOf(entry.getField(parts.get(0))),
                        single(entry.getField(parts.get(1)), parts.get(1)));
            }
            return map;
        }
        ArrayNode array = JSON.arrayNode();
        elements.forEach(element -> array.add(single(element, field)));
        return array;
    }

    private static JsonNode single(Object value, FieldDescriptor field) {
        if (value instanceof Message message) {
            return object(message);
        }
        if (value instanceof EnumValueDescriptor symbol) {
            return JSON.textNode(symbol.getName());
        }
        if (value instanceof ByteString bytes) {
            return JSON.binaryNode(bytes.toByteArray());
        }
        if (value instanceof Integer number) {
            return JSON.numberNode(isUnsigned(field) ? Integer.toUnsignedLong(number) : number);
        }
        if (value instanceof Long number) {
            return isUnsigned(field)
                    ? JSON.numberNode(new BigInteger(Long.toUnsignedString(number)))
                    : JSON.numberNode(number);
        }
        if (value instanceof Float || value instanceof Double) {
            return JSON.numberNode(((Number) value).doubleValue());
        }
        return value instanceof Boolean flag ? JSON.booleanNode(flag) : JSON.textNode(value.toString());
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
        };
    }
}
