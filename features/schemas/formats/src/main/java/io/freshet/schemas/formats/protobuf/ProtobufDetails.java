// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import kotlin.ranges.IntRange;

/**
 * Adds what {@link ProtobufFile} omits because it does not affect the data: options, defaults, JSON names, reserved numbers and names,
 * services, and the order of fields.
 */
final class ProtobufDetails {
    private static final Comparator<Location> IN_TEXT =
            Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

    private final ProtobufOptionValues options;

    private ProtobufDetails(ProtobufOptionValues options) {
        this.options = options;
    }

    /** @param converted what {@link ProtobufFile} returned for {@code parsed} */
    static FileDescriptorProto add(
            ProtoFileElement parsed, FileDescriptorProto converted, ProtobufOptionValues options) {
        ProtobufDetails details = new ProtobufDetails(options);
        FileDescriptorProto.Builder file = converted.toBuilder();
        String scope = file.getPackage();
        options.set(file, parsed.getOptions(), scope);
        for (int i = 0; i < parsed.getWeakImports().size(); i++) {
            file.addWeakDependency(parsed.getImports().size() + i);
        }
        details.types(parsed.getTypes(), file.getMessageTypeBuilderList(), file.getEnumTypeBuilderList(), scope);
        parsed.getServices().forEach(service -> details.service(service, file.addServiceBuilder(), scope));
        return file.clearExtension()
                .addAllExtension(details.extensions(parsed.getExtendDeclarations(), scope))
                .build();
    }

    private void types(
            List<TypeElement> parsed,
            List<DescriptorProto.Builder> messages,
            List<EnumDescriptorProto.Builder> enums,
            String scope) {
        int nextMessage = 0;
        int nextEnum = 0;
        for (TypeElement type : parsed) {
            if (type instanceof MessageElement message) {
                message(message, messages.get(nextMessage++), within(scope, type.getName()));
            } else if (type instanceof EnumElement symbols) {
                symbols(symbols, enums.get(nextEnum++), within(scope, type.getName()));
            }
        }
    }

    private void message(MessageElement parsed, DescriptorProto.Builder message, String scope) {
        options.set(message, parsed.getOptions(), scope);
        types(parsed.getNestedTypes(), message.getNestedTypeBuilderList(), message.getEnumTypeBuilderList(), scope);
        List<FieldElement> fields = new ArrayList<>(parsed.getFields());
        List<GroupElement> groups = new ArrayList<>(parsed.getGroups());
        for (int i = 0; i < parsed.getOneOfs().size(); i++) {
            OneOfElement choice = parsed.getOneOfs().get(i);
            options.set(message.getOneofDeclBuilder(i), choice.getOptions(), scope);
            fields.addAll(choice.getFields());
            groups.addAll(choice.getGroups());
        }
        fields(fields, groups, message, scope);
        int nextRange = 0;
        for (ExtensionsElement ranges : parsed.getExtensions()) {
            // Applying the options of one statement to each of its ranges multiplies their size.
            if (!ranges.getOptions().isEmpty() && ranges.getValues().size() > 16) {
                throw new IllegalArgumentException(
                        scope + " declares options for more than 16 extension ranges at once");
            }
            for (int i = 0; i < ranges.getValues().size(); i++) {
                options.set(message.getExtensionRangeBuilder(nextRange++), ranges.getOptions(), scope);
            }
        }
        for (Object reserved : values(parsed.getReserveds())) {
            if (reserved instanceof String name) {
                message.addReservedName(ProtobufTokens.string(name));
            } else {
                IntRange range = range(reserved);
                message.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(range.getLast() + 1);
            }
        }
        message.clearExtension().addAllExtension(extensions(parsed.getExtendDeclarations(), scope));
    }

    private void fields(
            List<FieldElement> fields, List<GroupElement> groups, DescriptorProto.Builder message, String scope) {
        Map<Integer, FieldDescriptorProto.Builder> byNumber = new HashMap<>();
        for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
            FieldDescriptorProto.Builder other = byNumber.put(field.getNumber(), field);
            if (other != null) {
                throw new IllegalArgumentException("the fields " + other.getName() + " and " + field.getName() + " of "
                        + scope + " both have the number " + field.getNumber());
            }
        }
        Map<String, DescriptorProto.Builder> types = new HashMap<>();
        for (DescriptorProto.Builder type : message.getNestedTypeBuilderList()) {
            if (types.put(type.getName(), type) != null) {
                throw new IllegalArgumentException(within(scope, type.getName()) + " is defined twice");
            }
        }
        Map<Location, FieldDescriptorProto> ordered = new TreeMap<>(IN_TEXT);
        for (FieldElement field : fields) {
            ordered.put(field.getLocation(), field(field, Objects.requireNonNull(byNumber.get(field.getTag())), scope));
        }
        for (GroupElement group : groups) {
            DescriptorProto.Builder type = Objects.requireNonNull(types.get(group.getName()));
            fields(group.getFields(), List.of(), type, within(scope, group.getName()));
            ordered.put(
                    group.getLocation(),
                    Objects.requireNonNull(byNumber.get(group.getTag())).build());
        }
        message.clearField().addAllField(ordered.values());
    }

    private FieldDescriptorProto field(FieldElement parsed, FieldDescriptorProto.Builder field, String scope) {
        options.set(field, parsed.getOptions(), within(scope, parsed.getName()));
        if (parsed.getJsonName() != null) {
            field.setJsonName(ProtobufTokens.string(parsed.getJsonName()));
        }
        if (parsed.getDefaultValue() != null) {
            ByteString value = ProtobufTokens.bytes(parsed.getDefaultValue());
            boolean isBytes = field.getType() == FieldDescriptorProto.Type.TYPE_BYTES;
            field.setDefaultValue(isBytes ? TextFormat.escapeBytes(value) : value.toStringUtf8());
        }
        return field.build();
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> declarations, String scope) {
        List<FieldDescriptorProto> extensions = new ArrayList<>();
        for (ExtendElement declaration : declarations) {
            for (FieldElement field : declaration.getFields()) {
                extensions.add(field(field, ProtobufFile.extension(declaration, field), scope));
            }
        }
        return extensions;
    }

    private void symbols(EnumElement parsed, EnumDescriptorProto.Builder symbols, String scope) {
        options.set(symbols, parsed.getOptions(), scope);
        for (int i = 0; i < symbols.getValueCount(); i++) {
            options.set(symbols.getValueBuilder(i), parsed.getConstants().get(i).getOptions(), scope);
        }
        for (Object reserved : values(parsed.getReserveds())) {
            if (reserved instanceof String name) {
                symbols.addReservedName(ProtobufTokens.string(name));
            } else {
                // Wire reads "max" as the maximum number of a field.
                IntRange range = range(reserved);
                boolean isOpen = reserved instanceof IntRange && range.getLast() == ProtobufRules.MAX_FIELD_NUMBER;
                symbols.addReservedRangeBuilder()
                        .setStart(range.getFirst())
                        .setEnd(isOpen ? Integer.MAX_VALUE : range.getLast());
            }
        }
    }

    private void service(ServiceElement parsed, ServiceDescriptorProto.Builder service, String scope) {
        String name = within(scope, parsed.getName());
        options.set(service.setName(parsed.getName()), parsed.getOptions(), name);
        for (RpcElement rpc : parsed.getRpcs()) {
            MethodDescriptorProto.Builder method = service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setOutputType(rpc.getResponseType())
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setServerStreaming(rpc.getResponseStreaming());
            options.set(method, rpc.getOptions(), within(name, rpc.getName()));
        }
    }

    private static List<Object> values(List<ReservedElement> statements) {
        return statements.stream().flatMap(one -> one.getValues().stream()).toList();
    }

    private static IntRange range(Object value) {
        return value instanceof IntRange range ? range : new IntRange((Integer) value, (Integer) value);
    }

    private static String within(String scope, String name) {
        String full = scope.isEmpty() ? name : scope + "." + name;
        if (full.length() > 2 * ProtobufSource.MAX_NAME_LENGTH) {
            throw ProtobufSource.longName();
        }
        return full;
    }
}
