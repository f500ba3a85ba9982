// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import com.google.type.Date;
import com.google.type.DateProto;
import com.google.type.MoneyProto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** A random schema, as text and as a descriptor that is built without parsing the text, and random messages of it. */
final class RandomProtobuf {
    private static final List<FileDescriptor> IMPORTS = List.of(
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            DateProto.getDescriptor(),
            MoneyProto.getDescriptor());
    private static final List<Type> SCALARS = Arrays.stream(Type.values())
            .filter(type -> type != Type.TYPE_MESSAGE && type != Type.TYPE_GROUP && type != Type.TYPE_ENUM)
            .toList();
    private static final List<Type> KEYS =
            List.of(Type.TYPE_STRING, Type.TYPE_SINT32, Type.TYPE_UINT32, Type.TYPE_FIXED64, Type.TYPE_BOOL);
    private static final long[] EDGES = {0, 1, -1, Integer.MIN_VALUE, Integer.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE
    };
    private static final double[] FRACTIONS = {0, -0.0, 0.1, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE};

    private final Random random;
    private final boolean isProto3;
    private final List<String> messageNames = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private final FileDescriptor file;

    RandomProtobuf(long seed) throws DescriptorValidationException {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        isProto3 = seed % 3 != 0;
        String syntax = isProto3 ? "proto3" : "proto2";
        FileDescriptorProto.Builder proto = FileDescriptorProto.newBuilder()
                .setName("random.proto")
                .setPackage("p")
                .setSyntax(syntax);
        text.append("syntax = \"" + syntax + "\";\npackage p;\n");
        for (FileDescriptor imported : IMPORTS) {
            proto.addDependency(imported.getName());
            text.append("import \"" + imported.getName() + "\";\n");
            messageNames.add("." + pick(imported.getMessageTypes()).getFullName());
        }
        text.append("enum Kind { K0 = 0; K1 = 1; K2 = -7; }\n");
        var kind = proto.addEnumTypeBuilder().setName("Kind");
        kind.addValueBuilder().setName("K0").setNumber(0);
        kind.addValueBuilder().setName("K1").setNumber(1);
        kind.addValueBuilder().setName("K2").setNumber(-7);
        for (int i = 0; i < 4; i++) {
            proto.addMessageType(messageType("M" + i, i == 0 ? random.nextInt(2) : 3 + random.nextInt(7)));
            messageNames.add(".p.M" + i);
            messageNames.add(".p.M" + i);
        }
        file = FileDescriptor.buildFrom(proto.build(), IMPORTS.toArray(FileDescriptor[]::new));
    }

    String text() {
        return text.toString();
    }

    FileDescriptor file() {
        return file;
    }

    /** Messages have the same few numbers and names with different types, so that they compete for columns. */
    private DescriptorProto messageType(String name, int fields) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name);
        text.append("message " + name + " {\n");
        int arms = fields > 2 && random.nextBoolean() ? 2 : 0;
        int firstName = random.nextInt(3);
        for (int i = 0; i < fields; i++) {
            String fieldName = "f" + (firstName + i);
            var field = FieldDescriptorProto.newBuilder()
                    .setName(fieldName)
                    .setNumber(i == 8 ? 536_870_911 : i + 1)
                    .setLabel(Label.LABEL_OPTIONAL);
            if (i == 0 && arms > 0) {
                message.addOneofDeclBuilder().setName("choice");
                text.append("oneof choice {\n");
            }
            text.append(i < arms ? type(field.setOneofIndex(0)) : labelAndType(field, message));
            text.append(" " + fieldName + " = " + field.getNumber() + (i == arms - 1 ? "; }\n" : ";\n"));
            message.addField(field);
        }
        text.append("}\n");
        return message.build();
    }

    private String labelAndType(FieldDescriptorProto.Builder field, DescriptorProto.Builder message) {
        switch (random.nextInt(5)) {
            case 0 -> {
                return "repeated " + type(field.setLabel(Label.LABEL_REPEATED));
            }
            case 1 -> {
                return map(field, message);
            }
            case 2 -> {
                if (isProto3) {
                    field.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
                    message.addOneofDeclBuilder().setName("_" + field.getName());
                }
                return "optional " + type(field);
            }
            default -> {
                return (isProto3 ? "" : "optional ") + type(field);
            }
        }
    }

    private String map(FieldDescriptorProto.Builder field, DescriptorProto.Builder message) {
        String name = field.getName().toUpperCase(Locale.ROOT) + "Entry";
        DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(name);
        entry.getOptionsBuilder().setMapEntry(true);
        String key = scalar(entry.addFieldBuilder().setName("key").setNumber(1), pick(KEYS));
        String value = type(entry.addFieldBuilder().setName("value").setNumber(2));
        field.setLabel(Label.LABEL_REPEATED).setType(Type.TYPE_MESSAGE).setTypeName(name);
        if (random.nextBoolean()) {
            return "map<" + key + ", " + value + ">";
        }
        String label = isProto3 ? "" : "optional ";
        return "message %s { option map_entry = true; %s%s key = 1; %s%s value = 2; }\nrepeated %s"
                .formatted(name, label, key, label, value, name);
    }

    private String type(FieldDescriptorProto.Builder field) {
        return switch (random.nextInt(8)) {
            case 0 -> field.setType(Type.TYPE_ENUM).setTypeName(".p.Kind").getTypeName();
            case 1, 2, 3 ->
                field.setType(Type.TYPE_MESSAGE).setTypeName(pick(messageNames)).getTypeName();
            default -> scalar(field, pick(SCALARS));
        };
    }

    private static String scalar(FieldDescriptorProto.Builder field, Type type) {
        field.setType(type);
        return type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    Message message() {
        return message(pick(file.getMessageTypes()));
    }

    private Message message(Descriptor type) {
        if (type.equals(Timestamp.getDescriptor())) {
            return Timestamp.newBuilder()
                    .setSeconds(random.nextLong(-62_135_596_800L, 253_402_300_800L))
                    .setNanos(random.nextInt(1_000_000) * 1000)
                    .build();
        }
        if (type.equals(Date.getDescriptor())) {
            return Date.newBuilder()
                    .setYear(1 + random.nextInt(9999))
                    .setMonth(1 + random.nextInt(12))
                    .setDay(1 + random.nextInt(28))
                    .build();
        }
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated()) {
                for (int i = random.nextInt(4); i > 0; i--) {
                    message.addRepeatedField(field, value(field));
                }
            } else if (type.getOptions().getMapEntry() || random.nextInt(4) > 0) {
                message.setField(field, value(field));
            }
        }
        return message.build();
    }

    private Object value(FieldDescriptor field) {
        long whole = random.nextBoolean() ? random.nextLong() : EDGES[random.nextInt(EDGES.length)];
        double fraction =
                random.nextBoolean() ? random.nextGaussian() * 1e9 : FRACTIONS[random.nextInt(FRACTIONS.length)];
        return switch (field.getJavaType()) {
            case INT -> (int) whole;
            case LONG -> whole;
            case FLOAT -> (float) fraction;
            case DOUBLE -> fraction;
            case BOOLEAN -> random.nextBoolean();
            case STRING -> pick(List.of("", "Zoë 🦊", "\0\n\"", "v" + whole));
            case BYTE_STRING -> {
                byte[] bytes = new byte[random.nextInt(5)];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            case ENUM -> pick(field.getEnumType().getValues());
            case MESSAGE -> message(field.getMessageType());
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
