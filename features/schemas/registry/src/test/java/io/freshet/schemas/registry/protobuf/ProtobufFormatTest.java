// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ApiProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WrappersProto;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.schemas.formats.protobuf.ProtobufOptions;
import io.freshet.schemas.registry.format.ParsedSchema;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufFormatTest {
    private static final String PROTO3 = "syntax = 'proto3'; ";

    static Stream<Named<FileDescriptor>> compiledFiles() {
        Set<FileDescriptor> files = new LinkedHashSet<>();
        Stream.of(
                        DescriptorProtos.getDescriptor(),
                        JavaFeaturesProto.getDescriptor(),
                        ApiProto.getDescriptor(),
                        TypeProto.getDescriptor(),
                        StructProto.getDescriptor(),
                        WrappersProto.getDescriptor(),
                        com.google.api.ServiceProto.getDescriptor(),
                        com.google.api.DistributionProto.getDescriptor(),
                        com.google.api.ResourceProto.getDescriptor(),
                        com.google.cloud.audit.AuditLogProto.getDescriptor(),
                        com.google.cloud.location.LocationsProto.getDescriptor(),
                        com.google.longrunning.OperationsProto.getDescriptor(),
                        com.google.rpc.ErrorDetailsProto.getDescriptor(),
                        com.google.type.DateTimeProto.getDescriptor(),
                        com.google.type.PhoneNumberProto.getDescriptor())
                .forEach(file -> collect(file, files));
        return files.stream().map(file -> Named.of(file.getName(), file));
    }

    private static void collect(FileDescriptor file, Set<FileDescriptor> files) {
        file.getDependencies().forEach(imported -> collect(imported, files));
        files.add(file);
    }

    /** The libraries contain both the source of each file and the descriptor that protoc generated from it. */
    @ParameterizedTest
    @MethodSource("compiledFiles")
    void aSourceAndItsCompiledDescriptorHaveOneIdentity(FileDescriptor compiled) throws IOException {
        ParsedSchema descriptor = parse(base64(compiled.toProto()));
        ParsedSchema source;
        try (InputStream in = getClass().getResourceAsStream("/" + compiled.getName())) {
            source = parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }

        assertThat(source.identity()).isEqualTo(descriptor.identity());
        assertThat(source.normalized().identity())
                .isEqualTo(descriptor.normalized().identity());
        assertRoundTrips(descriptor);
        assertRoundTrips(source);
        assertThat(descriptor.problemsReading(source)).isEmpty();
        assertThat(source.problemsReading(descriptor)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"""
                package shop;
                message Order {
                  required string city = 1 [default = "Malmö \\"\\n\\u20ac", json_name = "town"];
                  optional bytes raw = 2 [default = "\\000\\377é"];
                  optional double limit = 3 [default = -inf];
                  optional float ratio = 4 [default = 1.5e+10];
                  optional uint64 big = 5 [default = 0xFFFFFFFFFFFFFFFF];
                  optional State state = 6 [default = DONE];
                  repeated int32 packed = 7 [packed = true, deprecated = true];
                  repeated group Line = 8 { optional int32 count = 1 [default = 010]; }
                  oneof payment { string card = 9; group Cash = 10 { required int32 cents = 1; } }
                  map<int32, State> states = 11;
                  extensions 100 to 199, 1000 to max;
                  reserved 20, 30 to 40; reserved "old";
                  extend Order { optional Order parent = 101; }
                }
                enum State { option allow_alias = true; NEW = 1; DONE = -2; OVER = -2; reserved 5 to max; }
                extend Order { repeated string tags = 100; }
                service Orders { rpc Watch(stream Order) returns (stream Order) { option deprecated = true; } }
                """, """
                syntax = "proto3";
                package a.b;
                import "google/protobuf/descriptor.proto";
                import "google/type/money.proto";
                import "confluent/types/decimal.proto";
                message Rule { string name = 1; repeated Rule parts = 2; map<string, sint64> limits = 3; bytes raw = 4; }
                extend google.protobuf.FieldOptions { Rule rule = 5000; repeated float weights = 5001; }
                extend google.protobuf.OneofOptions { optional bool needed = 5000; }
                message M {
                  optional int32 import = 1 [(rule).name = "é", (b.rule).parts = { name: "x" parts {} }];
                  oneof o { option (needed) = false; google.type.Money to = 2 [(weights) = 1, (weights) = nan]; }
                  confluent.type.Decimal d = 3 [(.a.b.rule) = { limits: [{key: "k", value: -1}], raw: "\\xff" }];
                }
                """, """
                edition = "2023";
                import "google/protobuf/java_features.proto";
                option features.field_presence = IMPLICIT;
                option features.(pb.java).legacy_closed_enum = false;
                message M {
                  int32 a = 1 [features.field_presence = LEGACY_REQUIRED];
                  M child = 2 [features.message_encoding = DELIMITED];
                  string b = 3 [default = "x", features = { field_presence: EXPLICIT }];
                  reserved old, older; reserved 7 to 9;
                  extensions 100 to 200;
                }
                enum E { option features.enum_type = CLOSED; ONE = 1; }
                """, """
                edition = "2024";
                import "google/protobuf/c_sharp_features.proto";
                import "google/protobuf/compiler/plugin.proto";
                import "google/protobuf/cpp_features.proto";
                import "google/protobuf/go_features.proto";
                option features.(pb.go).api_level = API_HYBRID;
                message M { string a = 1 [features.(pb.cpp).string_type = CORD]; google.protobuf.compiler.Version b = 2; }
                """})
    void everyConstructSurvivesTheDescriptor(String text) {
        assertThat(parse(text).text()).isEqualTo(text);
        assertRoundTrips(parse(text));
        assertRoundTrips(parse(text).normalized());
    }

    private static void assertRoundTrips(ParsedSchema schema) {
        ParsedSchema descriptor = parse(schema.text("serialized"));
        assertThat(descriptor.identity()).isEqualTo(schema.identity());
        assertThat(descriptor.text()).containsPattern("^(syntax|edition) = ");
        assertThat(parse(descriptor.text()).identity()).isEqualTo(schema.identity());
        assertThat(decoded(descriptor).getName()).isEqualTo(decoded(schema).getName());
    }

    /** The first message, as tables read it. */
    private static DescriptorProto decoded(ParsedSchema schema) {
        ProtobufMessages messages =
                ProtobufMessages.of(new RegisteredSchema("PROTOBUF", schema.text(), List.of()), false);
        if (!schema.identity().contains("\nmessage ")) {
            return DescriptorProto.getDefaultInstance();
        }
        Descriptor first = messages.find(new AvroInput(new byte[0]));
        assertThat(messages.fields(first)).noneMatch(ProtobufMessages::isUnresolved);
        return first.toProto();
    }

    @Test
    void printsADescriptorAsText() {
        String text =
                PROTO3 + "package p; message M { /* c */ optional N n = 010 [json_name = 'n']; map<string, N> m = 1; }"
                        + " message N { oneof o { string s = 1 [json_name = '\\303\\251']; } } option go_package = 'x';";

        assertThat(parse(parse(text).text("serialized")).text()).isEqualTo("""
                syntax = "proto3";
                package p;

                option go_package = "x";

                message M {
                  optional .p.N n = 8;
                  map<string, .p.N> m = 1;
                }

                message N {
                  oneof o {
                    string s = 1 [json_name = "é"];
                  }
                }
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "message M { optional int32 b = 1; }",
                "message M { required int32 a = 1; }",
                "message M { optional int32 a = 1 [default = 1]; }",
                "message M { optional int32 a = 1 [json_name = 'A']; }",
                "message M { optional int32 a = 1 [deprecated = true]; }",
                "message M { optional int32 a = 1; reserved 2; }",
                "message M { optional int32 a = 1; } option java_package = 'p';",
                "message M { optional int32 a = 1; } service S {}",
                PROTO3 + "message M { optional int32 a = 1; }"
            })
    void everyDeclarationIsPartOfTheIdentity(String other) {
        assertThat(parse(other).identity())
                .isNotEqualTo(parse("message M { optional int32 a = 1; }").identity());
    }

    @Test
    void normalizationSortsFieldsAndImportsButNotMessages() {
        ParsedSchema one = parse(
                PROTO3 + "import 'google/type/date.proto'; import 'confluent/meta.proto';"
                        + " message Z { int32 c = 3; oneof o { int32 d = 4; int32 a = 1; } } message A {} enum E { N = 0; Q = 2; P = -1; }");
        ParsedSchema other = parse(
                PROTO3 + "import 'confluent/meta.proto'; import 'google/type/date.proto';"
                        + " message Z { oneof o { int32 a = 1; int32 d = 4; } int32 c = 3; } message A {} enum E { N = 0; P = -1; Q = 2; }");

        assertThat(one.identity()).isNotEqualTo(other.identity());
        assertThat(one.normalized().identity()).isEqualTo(other.identity());
        assertThat(one.normalized().text()).containsSubsequence("message Z", "message A", "N = 0", "P = -1");
    }

    @Test
    void aNestedMessageKeepsItsIndexAfterTheEntriesOfAMap() throws IOException {
        ParsedSchema text = parse(PROTO3 + "message M { map<string, int32> m = 1; message Inner { int32 a = 1; } }");
        ParsedSchema compiled = parse(base64(withNestedTypesSwapped(text)));

        assertThat(compiled.identity()).isNotEqualTo(text.identity());
        assertThat(compiled.lookupKey()).isEqualTo(text.lookupKey());
        assertThat(decoded(compiled).getNestedType(1).getName()).isEqualTo("Inner");
        assertThat(descriptor(parse(compiled.text()))
                        .getMessageType(0)
                        .getNestedType(1)
                        .getName())
                .isEqualTo("Inner");
    }

    @Test
    void aDescriptorThatNoTextReproducesStaysADescriptor() throws IOException {
        ParsedSchema text = parse("message M { optional group G = 1 {} message Inner {} }");
        FileDescriptorProto.Builder undefinedOption = descriptor(text).toBuilder();
        undefinedOption
                .getOptionsBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(5000, ByteString.copyFromUtf8("x"))
                        .build());

        ParsedSchema groupFirst = parse(base64(withNestedTypesSwapped(text)));
        ParsedSchema withOption = parse(base64(undefinedOption.build()));

        assertThat(groupFirst.text()).isEqualTo(groupFirst.text("serialized"));
        assertThat(decoded(groupFirst).getNestedType(1).getName()).isEqualTo("Inner");
        assertThat(parse(withOption.text()).identity())
                .isEqualTo(withOption.identity())
                .isNotEqualTo(text.identity());
    }

    private static FileDescriptorProto withNestedTypesSwapped(ParsedSchema schema) throws IOException {
        FileDescriptorProto.Builder file = descriptor(schema).toBuilder();
        DescriptorProto.Builder message = file.getMessageTypeBuilder(0);
        DescriptorProto first = message.getNestedType(0);
        message.removeNestedType(0).addNestedType(first);
        return file.build();
    }

    @Test
    void tablesReadTheParametersOfConnectFromPrintedText() {
        ParsedSchema schema = parse(
                PROTO3 + "import 'confluent/meta.proto'; message M { int32 a = 1"
                        + " [(confluent.field_meta) = { params: [{ value: 'int8', key: 'connect.type' }, { key: 'é', value: '€' }] }]; }");
        String printed = parse(schema.text("serialized")).text();

        Descriptor read = ProtobufMessages.of(new RegisteredSchema("PROTOBUF", printed, List.of()), false)
                .find(new AvroInput(new byte[0]));

        assertThat(ProtobufOptions.parameters(read.getFields().get(0)))
                .isEqualTo(Map.of("connect.type", "int8", "é", "€"));
    }

    @Test
    void resolvesTypesThroughReferencesInBothForms() throws IOException {
        String base =
                parse(PROTO3 + "package p; message Base {} enum E { N = 0; }").text("serialized");
        List<Reference> references = List.of(
                new Reference("base.proto", base), new Reference("all.proto", PROTO3 + "import public 'base.proto';"));

        ParsedSchema schema = new ProtobufFormat()
                .parse(PROTO3 + "package p.q; import 'all.proto'; message M { Base b = 1; E e = 2; }", references);

        assertThat(descriptor(schema).getMessageType(0).getFieldList())
                .map(field -> field.getType() + " " + field.getTypeName())
                .containsExactly("TYPE_MESSAGE .p.Base", "TYPE_ENUM .p.E");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ` `                                                                   | it is empty
            not a schema                                                          | neither a .proto file nor a descriptor
            {"type": "string"}                                                    | Syntax error
            message M { optional int32 a = 1 }                                    | :1:
            message M { optional N a = 1; }                                       | "N" is not defined
            import 'n.proto'; message M {}                                        | add a reference
            message M {} message M {}                                             | already defined
            message M { optional int32 a = 1; optional int32 b = 1; }             | both have the number 1
            message M { optional int32 a = 19000; }                               | M.a needs a number
            message M { optional int32 a = 2; reserved 1 to 3; }                  | M.a has a number that is reserved
            message M { optional int32 a = 2; reserved 'a'; }                     | M.a has a reserved name
            message M { reserved 1 to 3; extensions 3; }                          | overlaps
            message M { optional bool a = 1 [default = 7]; }                      | true or false
            message M { map<float, int32> a = 1; }                                | M.a is a map
            message M { oneof o { map<int32, int32> a = 1; } }                    | M.a is in a oneof
            message M { optional int32 a = 1 [(x) = 1]; }                         | import the file that defines it
            message M { optional int32 a = 1 [packed = 3]; }                      | packed needs a value of type bool
            option nothing = 1;                                                   | has no field nothing
            message M { extensions 1; } extend M { optional group G = 1 {} }      | group as an extension
            enum E { A = 1; B = 1; }                                              | allow_alias
            syntax = 'proto3'; enum E { A = 1; }                                  | must be 0
            syntax = 'proto3'; message M { int32 a = 1 [default = 1]; }           | proto3 does not allow
            edition = '2031'; message M {}                                        | not 2023 or 2024
            edition = '2024'; export message M {}                                 | not supported
            message M {} /* open                                                  | unterminated comment
            """)
    void rejectsAnInvalidSchemaWithTheReason(String text, String reason) {
        assertRejected(text, reason);
    }

    @Test
    void rejectsADescriptorWhoseNamesWouldPrintAsDeclarations() {
        assertRejected(
                base64(FileDescriptorProto.newBuilder()
                        .setPackage("p;\n\nmessage M {\n}")
                        .build()),
                "package");
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        DescriptorProto.Builder message = file.addMessageTypeBuilder().setName("M");
        message.addOneofDeclBuilder().setName("o {");
        message.addFieldBuilder()
                .setName("a")
                .setNumber(1)
                .setType(FieldDescriptorProto.Type.TYPE_BOOL)
                .setOneofIndex(0);
        assertRejected(base64(file.build()), "valid and unique name");
    }

    @Test
    @Timeout(60)
    void boundsItsWork() {
        assertRejected("message M {".repeat(50_000), "levels deep");
        assertRejected("message " + "M".repeat(2000) + " {}", "1024 characters");
        assertRejected(repeated(10_001, i -> "message M" + i + " {}"), "10000 messages");
        assertRejected("message M { optional int64 a = 1 [default = '" + "9".repeat(900_000) + "']; }", "too long");
        assertRejected("enum E {" + "A=1;".repeat(990_000) + "}", "1048576 tokens");
        assertRejected(" ".repeat(4 << 20) + "message M {}", "4194304 characters");
        assertRejected(
                PROTO3 + "package " + "p".repeat(1000) + "; message M {"
                        + repeated(10_000, i -> "M f" + i + "=" + (i + 1) + ";") + "}",
                "fully qualified names");
        assertThat(parse("//c\n".repeat(250_000) + "message M {}").identity())
                .isEqualTo(parse("message M {}").identity());
    }

    @Test
    void aLargeDescriptorIsLimitedBeforeItIsParsed() {
        String threeEmptyMessages = "IgAiACIA";
        assertRejected(threeEmptyMessages.repeat(490_000), "800000 bytes");

        ParsedSchema longNames = parse(repeated(1_000, i -> "message " + "M".repeat(900) + i + " {}"));
        assertThat(parse(longNames.text("serialized")).identity()).isEqualTo(longNames.identity());
    }

    @Test
    void aPackageMayBeNamedStream() {
        String text = "package stream; message M {} service S { rpc A(stream.M) returns (M); }";

        assertThat(parse(text).identity())
                .isEqualTo(parse(text.replace("stream.M", "M")).identity());
    }

    @Test
    void aLargeFileKeepsItsHeaderAndItsLineNumbers() {
        String messages = PROTO3 + "package p;\n" + repeated(100, i -> "message M" + i + " { int32 a = 1; }\n");

        assertThat(parse(messages + "import 'google/type/date.proto'; message Last { M0 a = 1; }")
                        .identity())
                .containsSubsequence("package p;", "date.proto", "message M0", "message M99", ".p.M0 a = 1;");
        assertRejected(messages + "message Last { int32 a = x; }", ":102:");
        assertRejected(messages + "message M0 {}", "already defined");
    }

    @Test
    void comparesALongChainOfTypesWithoutRecursion() {
        String chain = PROTO3 + repeated(5000, i -> "message M" + i + " { M" + (i + 1) + " next = 1; }");
        String root = PROTO3 + "import 'chain.proto'; message Root { M0 first = 1; }";
        List<ParsedSchema> versions = new ArrayList<>();
        for (String type : List.of("int32", "string")) {
            Reference reference = new Reference("chain.proto", chain + "message M5000 { " + type + " last = 1; }");
            versions.add(new ProtobufFormat().parse(root, List.of(reference)));
        }

        assertThat(versions.get(1).problemsReading(versions.get(0)))
                .singleElement()
                .asString()
                .contains("M5000.last");
    }

    private static String repeated(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
    }

    private static void assertRejected(String text, String reason) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID))
                .hasMessageContaining(reason);
    }

    private static ParsedSchema parse(String text) {
        return new ProtobufFormat().parse(text, List.of());
    }

    private static FileDescriptorProto descriptor(ParsedSchema schema) throws IOException {
        return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.text("serialized")));
    }

    private static String base64(FileDescriptorProto file) {
        return Base64.getEncoder().encodeToString(file.toByteArray());
    }
}
