// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.schemas.registry.protobuf.ProtobufFormat;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A map's entry precedes the nested messages in a compiled descriptor, but does not count in the text. */
class MessageIndexTest extends RegistryFixture {
    private static final String TEXT =
            "syntax = 'proto3'; message M { map<string, int32> m = 1; message A {} message B {} }";
    private static final String TYPE = "'schemaType':'PROTOBUF'";

    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "true,true", "false,true"})
    void eachProducerGetsAnIdThatDecodesItsRecords(boolean isTextFirst, boolean normalizes) throws IOException {
        String url = "/subjects/s/versions?normalize=" + normalizes;
        client.register("s", isTextFirst ? TEXT : compiled(), TYPE).json();

        int ofText = client.post(url, TEXT, TYPE).id();
        int ofDescriptor = client.post(url, compiled(), TYPE).id();

        assertThat(nestedMessage(ofText, 0)).isEqualTo("A");
        assertThat(nestedMessage(ofDescriptor, 1)).isEqualTo("A");
        assertThat(client.post("/subjects/s", TEXT, TYPE).id()).isEqualTo(ofText);
        assertThat(client.post("/subjects/s", compiled(), TYPE).id()).isEqualTo(ofDescriptor);
        client.get("/subjects/s/versions").is("[1,2]");
    }

    @Test
    void aSerializerFindsTheTextThatWasRegisteredInAdvance() throws IOException {
        int id = client.register("s", TEXT, TYPE).id();

        assertThat(client.post("/subjects/s", compiled(), TYPE).id()).isEqualTo(id);
    }

    private String nestedMessage(int id, int index) {
        String text = client.get("/schemas/ids/" + id).json().get("schema").asText();
        return ProtobufMessages.of(new RegisteredSchema("PROTOBUF", text, List.of()), true)
                .find(new AvroInput(new byte[] {4, 0, (byte) (2 * index)}))
                .getName();
    }

    private static String compiled() throws IOException {
        String serialized = new ProtobufFormat().parse(TEXT, List.of()).text("serialized");
        FileDescriptorProto.Builder file =
                FileDescriptorProto.parseFrom(Base64.getDecoder().decode(serialized)).toBuilder();
        DescriptorProto.Builder message = file.getMessageTypeBuilder(0);
        DescriptorProto entry = message.getNestedType(2);
        message.removeNestedType(2).addNestedType(0, entry);
        return Base64.getEncoder().encodeToString(file.build().toByteArray());
    }
}
