// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.compiler.PluginProtos;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.SchemaErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Links the files of one schema. Serializers do not register the files of Google and Confluent, so those are built in. */
final class ProtobufImports {
    static final String OPTIONS_FILE = "google/protobuf/descriptor.proto";

    private static final List<FileDescriptor> COMPILED = List.of(
            AnyProto.getDescriptor(),
            ApiProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            JavaFeaturesProto.getDescriptor(),
            PluginProtos.getDescriptor(),
            SourceContextProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            TypeProto.getDescriptor(),
            WrappersProto.getDescriptor());

    /** Resources of the library proto-google-common-protos. */
    private static final Pattern COMMON = Pattern.compile("google/(type|api|rpc)/[a-z_/]{1,100}\\.proto");

    private static final String DECIMAL = "syntax = 'proto3'; package confluent.type;"
            + " message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }";

    /** Only what determines the encoding of values and options. The Python client has its own name for the file of decimals. */
    private static final Map<String, String> DECLARED = Map.of(
            "google/protobuf/c_sharp_features.proto",
            features("CSharpFeatures", "csharp = 1004", ""),
            "google/protobuf/cpp_features.proto",
            features("CppFeatures", "cpp = 1000", """
                    optional bool legacy_closed_enum = 1;
                    optional StringType string_type = 2;
                    optional bool enum_name_uses_string_view = 3;
                    enum StringType { STRING_TYPE_UNKNOWN = 0; VIEW = 1; CORD = 2; STRING = 3; }
                    """),
            "google/protobuf/go_features.proto",
            features("GoFeatures", "go = 1002", """
                    optional bool legacy_unmarshal_json_enum = 1;
                    optional APILevel api_level = 2;
                    optional StripEnumPrefix strip_enum_prefix = 3;
                    optional OptimizeModeFeature.OptimizeMode optimize_mode = 4;
                    enum APILevel { API_LEVEL_UNSPECIFIED = 0; API_OPEN = 1; API_HYBRID = 2; API_OPAQUE = 3; }
                    enum StripEnumPrefix {
                      STRIP_ENUM_PREFIX_UNSPECIFIED = 0; STRIP_ENUM_PREFIX_KEEP = 1;
                      STRIP_ENUM_PREFIX_GENERATE_BOTH = 2; STRIP_ENUM_PREFIX_STRIP = 3;
                    }
                    message OptimizeModeFeature { enum OptimizeMode { OPTIMIZE_MODE_UNSPECIFIED = 0; SPEED = 1; CODE_SIZE = 2; } }
                    """),
            "confluent/meta.proto",
            "syntax = 'proto3'; package confluent; import 'google/protobuf/descriptor.proto';"
                    + " message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }"
                    + " extend google.protobuf.FileOptions { Meta file_meta = 1088; }"
                    + " extend google.protobuf.MessageOptions { Meta message_meta = 1088; }"
                    + " extend google.protobuf.FieldOptions { Meta field_meta = 1088; }"
                    + " extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }"
                    + " extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }",
            "confluent/type/decimal.proto",
            DECIMAL,
            "confluent/types/decimal.proto",
            DECIMAL);

    private final Map<String, FileDescriptor> files = new HashMap<>();
    private final Set<String> missing = new TreeSet<>();
    private final boolean isStrict;

    private ProtobufImports(boolean isStrict) {
        this.isStrict = isStrict;
        COMPILED.forEach(file -> files.put(file.getName(), file));
    }

    /** A file with the features of one language's code generator. The library contains only Java's. */
    private static String features(String type, String extension, String body) {
        return "package pb; import '" + OPTIONS_FILE + "'; message " + type + " {" + body + "}"
                + " extend google.protobuf.FeatureSet { optional " + type + " " + extension + "; }";
    }

    /** For decoding: files contain only what affects the data, and types that cannot be resolved become placeholders. */
    static ProtobufImports lenient() {
        return new ProtobufImports(false);
    }

    /** For registering: files keep the definitions of custom options, and all imports and types must exist. */
    static ProtobufImports strict() {
        return new ProtobufImports(true);
    }

    /** Adds a file whose imports are built in or were added before. */
    FileDescriptor add(String name, String text) {
        try {
            return add(parse(name, text));
        } catch (UncheckedIOException | FreshetException e) {
            throw e;
        } catch (RuntimeException e) {
            // Both libraries report some malformed input with arbitrary unchecked exceptions.
            throw SchemaErrors.because("The schema cannot be parsed: " + e.getMessage()
                    + (missing.isEmpty() ? "" : "; these imports are missing: " + String.join(", ", missing)));
        }
    }

    FileDescriptor add(FileDescriptorProto parsed) {
        FileDescriptor file = link(parsed);
        files.put(parsed.getName(), file);
        return file;
    }

    /** Links a file without adding it. Throws IllegalArgumentException if it is invalid. */
    FileDescriptor link(FileDescriptorProto parsed) {
        List<FileDescriptor> imports = new ArrayList<>();
        for (String imported : parsed.getDependencyList()) {
            FileDescriptor file = find(imported);
            if (file != null) {
                imports.add(file);
            } else if (isStrict) {
                throw new IllegalArgumentException("the import \"" + imported
                        + "\" is not built in; register that file and add a reference with this name");
            } else {
                missing.add(imported);
            }
        }
        try {
            return FileDescriptor.buildFrom(parsed, imports.toArray(FileDescriptor[]::new), !isStrict);
        } catch (DescriptorValidationException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private FileDescriptorProto parse(String name, String text) {
        return isStrict
                ? ProtobufSource.parseFully(name, text, new ProtobufOptionValues(null))
                : ProtobufSource.parse(name, text);
    }

    Collection<FileDescriptor> files() {
        return files.values();
    }

    /** Imports that are neither references nor built in. */
    List<String> missing() {
        return List.copyOf(missing);
    }

    private @Nullable FileDescriptor find(String name) {
        FileDescriptor file = files.get(name);
        if (file != null) {
            return file;
        }
        String text = COMMON.matcher(name).matches() ? resource(name) : DECLARED.get(name);
        return text == null ? null : add(name, text);
    }

    private static @Nullable String resource(String name) {
        try (InputStream in = ProtobufImports.class.getResourceAsStream("/" + name)) {
            return in == null ? null : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
