// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumOptions;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/** Converts a parsed .proto file to a descriptor. {@link ProtobufDetails} adds what does not affect the data. */
final class ProtobufFile {
    private static final Pattern MAP = Pattern.compile("map<\\s*([^,\\s]+)\\s*,\\s*([^>\\s]+)\\s*>");
    private static final Pattern OPTIONS = Pattern.compile("\\.?google\\.protobuf\\.\\w+Options");

    private final boolean isProto3;
    private final boolean hasFeatures;

    private ProtobufFile(boolean isProto3, boolean hasFeatures) {
        this.isProto3 = isProto3;
        this.hasFeatures = hasFeatures;
    }

    /** @param edition null for proto2 and proto3 */
    static FileDescriptorProto of(ProtoFileElement parsed, @Nullable Edition edition) {
        ProtobufFile converter =
                new ProtobufFile(edition == null && parsed.getSyntax() == Syntax.PROTO_3, edition != null);
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        if (edition == null) {
            file.setSyntax(converter.isProto3 ? "proto3" : "proto2");
        } else {
            file.setSyntax("editions").setEdition(edition);
            file.getOptionsBuilder().setFeatures(ProtobufOptions.features(parsed.getOptions()));
        }
        if (parsed.getPackageName() != null) {
            file.setPackage(parsed.getPackageName());
        }
        parsed.getImports().forEach(imported -> file.addDependency(ProtobufTokens.string(imported)));
        parsed.getWeakImports().forEach(imported -> file.addDependency(ProtobufTokens.string(imported)));
        for (String imported : parsed.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(ProtobufTokens.string(imported));
        }
        for (TypeElement type : parsed.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(converter.message(message));
            } else if (type instanceof EnumElement symbols) {
                file.addEnumType(converter.symbols(symbols));
            }
        }
        return file.addAllExtension(converter.extensions(parsed.getExtendDeclarations()))
                .build();
    }

    private DescriptorProto message(MessageElement parsed) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder()
                .setName(parsed.getName())
                .setOptions(ProtobufOptions.ofMessage(parsed.getOptions()));
        // Declared messages come first, because the message index of a record counts only those.
        for (TypeElement type : parsed.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                message.addNestedType(message(nested));
            } else if (type instanceof EnumElement symbols) {
                message.addEnumType(symbols(symbols));
            }
        }
        for (OneOfElement choice : parsed.getOneOfs()) {
            int index = message.getOneofDeclCount();
            message.addOneofDecl(OneofDescriptorProto.newBuilder().setName(choice.getName()));
            choice.getFields()
                    .forEach(field -> message.addField(field(field, message).setOneofIndex(index)));
            choice.getGroups()
                    .forEach(group -> message.addField(group(group, message).setOneofIndex(index)));
        }
        addFields(parsed.getFields(), message);
        parsed.getGroups().forEach(group -> message.addField(group(group, message)));
        for (ExtensionsElement ranges : parsed.getExtensions()) {
            for (Object range : ranges.getValues()) {
                int first = range instanceof IntRange several ? several.getFirst() : (Integer) range;
                int last = range instanceof IntRange several ? several.getLast() : first;
                message.addExtensionRangeBuilder().setStart(first).setEnd(last + 1);
            }
        }
        return message.addAllExtension(extensions(parsed.getExtendDeclarations()))
                .build();
    }

    private void addFields(List<FieldElement> fields, DescriptorProto.Builder message) {
        for (FieldElement field : fields) {
            FieldDescriptorProto.Builder converted = field(field, message);
            if (isProto3 && field.getLabel() == Field.Label.OPTIONAL) {
                // The compiler also uses a oneof with one field to distinguish a missing value from 0.
                message.addOneofDecl(OneofDescriptorProto.newBuilder().setName("_" + field.getName()));
                converted.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount() - 1);
            }
            message.addField(converted);
        }
    }

    /** Custom options are omitted, so the types that only they use need not be available. */
    private List<FieldDescriptorProto> extensions(List<ExtendElement> declarations) {
        List<FieldDescriptorProto> extensions = new ArrayList<>();
        for (ExtendElement declaration : declarations) {
            if (!OPTIONS.matcher(declaration.getName()).matches()) {
                for (FieldElement field : declaration.getFields()) {
                    extensions.add(extension(declaration, field)
                            .setOptions(options(field))
                            .build());
                }
            }
        }
        return extensions;
    }

    /** Without its options. */
    static FieldDescriptorProto.Builder extension(ExtendElement declaration, FieldElement field) {
        return typed(named(field), field.getType()).setExtendee(declaration.getName());
    }

    private FieldDescriptorProto.Builder group(GroupElement parsed, DescriptorProto.Builder message) {
        DescriptorProto.Builder type = DescriptorProto.newBuilder().setName(parsed.getName());
        addFields(parsed.getFields(), type);
        message.addNestedType(type);
        return FieldDescriptorProto.newBuilder()
                .setName(parsed.getName().toLowerCase(Locale.ROOT))
                .setNumber(parsed.getTag())
                .setLabel(label(parsed.getLabel()))
                .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setTypeName(parsed.getName());
    }

    private FieldDescriptorProto.Builder field(FieldElement parsed, DescriptorProto.Builder message) {
        Matcher map = MAP.matcher(parsed.getType());
        if (!map.matches()) {
            return typed(named(parsed), parsed.getType()).setOptions(options(parsed));
        }
        String entry = entryName(parsed.getName());
        message.addNestedType(DescriptorProto.newBuilder()
                .setName(entry)
                .setOptions(MessageOptions.newBuilder().setMapEntry(true))
                .addField(entryField("key", 1, map.group(1)))
                .addField(entryField("value", 2, map.group(2))));
        return named(parsed)
                .setOptions(options(parsed))
                .setTypeName(entry)
                .setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setLabel(Label.LABEL_REPEATED);
    }

    private FieldOptions.Builder options(FieldElement parsed) {
        FieldOptions.Builder options = ProtobufOptions.ofField(parsed.getOptions());
        if (hasFeatures) {
            options.setFeatures(ProtobufOptions.features(parsed.getOptions()));
        }
        return options;
    }

    private static FieldDescriptorProto.Builder named(FieldElement parsed) {
        return FieldDescriptorProto.newBuilder()
                .setName(parsed.getName())
                .setNumber(parsed.getTag())
                .setLabel(label(parsed.getLabel()));
    }

    private static FieldDescriptorProto.Builder entryField(String name, int number, String type) {
        return typed(FieldDescriptorProto.newBuilder().setName(name).setNumber(number), type)
                .setLabel(Label.LABEL_OPTIONAL);
    }

    private static Label label(Field.@Nullable Label label) {
        return label == Field.Label.REPEATED
                ? Label.LABEL_REPEATED
                : label == Field.Label.REQUIRED ? Label.LABEL_REQUIRED : Label.LABEL_OPTIONAL;
    }

    /** The compiler names the entries of {@code unit_prices} UnitPricesEntry. */
    static String entryName(String field) {
        StringBuilder name = new StringBuilder();
        for (String word : field.split("_")) {
            if (!word.isEmpty()) {
                name.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
            }
        }
        return name + "Entry";
    }

    private static FieldDescriptorProto.Builder typed(FieldDescriptorProto.Builder field, String type) {
        String simple = "TYPE_" + type.toUpperCase(Locale.ROOT);
        boolean isSimple = type.equals(type.toLowerCase(Locale.ROOT));
        for (FieldDescriptorProto.Type known : FieldDescriptorProto.Type.values()) {
            if (isSimple
                    && known.name().equals(simple)
                    && known != FieldDescriptorProto.Type.TYPE_MESSAGE
                    && known != FieldDescriptorProto.Type.TYPE_ENUM
                    && known != FieldDescriptorProto.Type.TYPE_GROUP) {
                return field.setType(known);
            }
        }
        // Linking determines whether it is a message or an enum.
        return field.setTypeName(type);
    }

    private EnumDescriptorProto symbols(EnumElement parsed) {
        EnumOptions.Builder options = EnumOptions.newBuilder().setAllowAlias(true);
        if (hasFeatures) {
            options.setFeatures(ProtobufOptions.features(parsed.getOptions()));
        }
        EnumDescriptorProto.Builder symbols =
                EnumDescriptorProto.newBuilder().setName(parsed.getName()).setOptions(options);
        for (EnumConstantElement constant : parsed.getConstants()) {
            symbols.addValue(EnumValueDescriptorProto.newBuilder()
                    .setName(constant.getName())
                    .setNumber(constant.getTag()));
        }
        return symbols.build();
    }
}
