// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.OptionElement.OptionPrimitive;
import io.freshet.schemas.formats.SchemaErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The options that affect values: {@code map_entry}, the features of editions, and the parameters in {@code confluent.field_meta}. */
public final class ProtobufOptions {
    /** The number of the extension {@code confluent.field_meta}, and of its map {@code params}. */
    private static final int FIELD_META = 1088;

    private static final int PARAMS = 2;

    private static final UninterpretedOption SPELLED_OUT =
            UninterpretedOption.newBuilder().setIdentifierValue("map_entry").build();

    private ProtobufOptions() {}

    /** The parameters of a field, in which Kafka Connect describes its type. */
    public static Map<String, String> parameters(FieldDescriptor field) {
        Map<String, String> parameters = new HashMap<>();
        try {
            for (ByteString meta : parts(field.toProto().getOptions().getUnknownFields(), FIELD_META)) {
                for (ByteString bytes : parts(UnknownFieldSet.parseFrom(meta), PARAMS)) {
                    UnknownFieldSet entry = UnknownFieldSet.parseFrom(bytes);
                    parameters.put(
                            ByteString.copyFrom(parts(entry, 1)).toStringUtf8(),
                            ByteString.copyFrom(parts(entry, 2)).toStringUtf8());
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw SchemaErrors.because("The schema has invalid options for the field " + field.getFullName());
        }
        return parameters;
    }

    /** Whether the field is a map. The library does not check that its entries have a key and a value. */
    public static boolean isMap(FieldDescriptor field) {
        if (!field.isMapField()) {
            return false;
        }
        Descriptor entry = field.getMessageType();
        FieldDescriptor key = entry.findFieldByNumber(1);
        FieldDescriptor value = entry.findFieldByNumber(2);
        return entry.getFields().size() == 2
                && key != null
                && value != null
                && !key.isRepeated()
                && !value.isRepeated()
                && key.getJavaType() != FieldDescriptor.JavaType.MESSAGE;
    }

    /** Whether the schema's text declares this map entry as a message, as the schemas of compiled classes do. */
    public static boolean isSpelledOut(Descriptor entry) {
        return entry.toProto().getOptions().getUninterpretedOptionList().contains(SPELLED_OUT);
    }

    static MessageOptions ofMessage(List<OptionElement> options) {
        MessageOptions.Builder converted = MessageOptions.newBuilder();
        if (values(options, "map_entry").contains("true")) {
            converted.setMapEntry(true).addUninterpretedOption(SPELLED_OUT);
        }
        return converted.build();
    }

    /** Parameters are encoded as the compiler encodes them, so that text and descriptors are read alike. */
    static FieldOptions.Builder ofField(List<OptionElement> options) {
        UnknownFieldSet.Builder meta = UnknownFieldSet.newBuilder();
        for (Object parameter : values(options, "confluent.field_meta.params")) {
            if (parameter instanceof Map<?, ?> entry) {
                UnknownFieldSet.Builder encoded = UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(1, text(entry, "key"))
                        .mergeLengthDelimitedField(2, text(entry, "value"));
                meta.mergeLengthDelimitedField(PARAMS, encoded.build().toByteString());
            }
        }
        ByteString bytes = meta.build().toByteString();
        return bytes.isEmpty()
                ? FieldOptions.newBuilder()
                : FieldOptions.newBuilder()
                        .setUnknownFields(UnknownFieldSet.newBuilder()
                                .mergeLengthDelimitedField(FIELD_META, bytes)
                                .build());
    }

    static FeatureSet features(List<OptionElement> options) {
        FeatureSet.Builder features = FeatureSet.newBuilder();
        for (FieldDescriptor feature : FeatureSet.getDescriptor().getFields()) {
            for (Object name : values(options, "features." + feature.getName())) {
                EnumValueDescriptor value = feature.getEnumType().findValueByName(name.toString());
                if (value == null) {
                    throw new IllegalArgumentException("the feature " + feature.getName() + " has no value " + name);
                }
                features.setField(feature, value);
            }
        }
        return features.build();
    }

    private static List<ByteString> parts(UnknownFieldSet fields, int number) {
        return fields.getField(number).getLengthDelimitedList();
    }

    private static ByteString text(Map<?, ?> entry, String name) {
        List<Object> found = new ArrayList<>();
        collect("", entry, "." + name, found);
        return ProtobufTokens.bytes(found.isEmpty() ? "" : found.get(0).toString());
    }

    /** The values at a dotted path, whether they are written {@code a.b = 1}, {@code (a).b = 1} or {@code a = {b: [1]}}. */
    private static List<Object> values(List<OptionElement> options, String path) {
        List<Object> found = new ArrayList<>();
        collect("", options, "." + path, found);
        return found;
    }

    private static void collect(String path, Object value, String wanted, List<Object> found) {
        if (!wanted.startsWith(path)) {
            return;
        }
        if (value instanceof OptionElement option) {
            String name = option.getName();
            collect(path + (name.startsWith(".") ? "" : ".") + name, option.getValue(), wanted, found);
        } else if (value instanceof OptionPrimitive primitive) {
            collect(path, primitive.getValue(), wanted, found);
        } else if (value instanceof List<?> list) {
            list.forEach(element -> collect(path, element, wanted, found));
        } else if (path.equals(wanted)) {
            found.add(value);
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((name, element) -> collect(path + "." + name, element, wanted, found));
        }
    }
}
