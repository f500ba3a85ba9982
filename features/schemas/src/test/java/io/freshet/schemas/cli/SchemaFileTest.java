// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsWhatWindowsEditorsSave(String encoding) throws IOException {
        Path file = Files.writeString(
                directory.resolve("A.PROTO"), "\uFEFF// é\r\nmessage A {}\r\n", Charset.forName(encoding));
        assertThat(SchemaFile.read(file, null))
                .isEqualTo(new SchemaFile(SchemaFile.Type.protobuf, "// é\nmessage A {}\n"));
    }

    private SchemaFile.Type typeOf(String name, String text) throws IOException {
        return SchemaFile.read(Files.writeString(directory.resolve(name), text), null)
                .type();
    }

    @Test
    void derivesTheType() throws IOException {
        assertThat(typeOf("a.avsc", "\"string\"")).isEqualTo(SchemaFile.Type.avro);
        assertThat(typeOf("a.json", "{\"type\": \"record\"}")).isEqualTo(SchemaFile.Type.avro);
        assertThat(typeOf("a.json", "{\"type\": \"object\"}")).isEqualTo(SchemaFile.Type.json);
        assertThatThrownBy(() -> typeOf("a.txt", "{}")).hasMessageContaining("--type");
        assertThatThrownBy(() -> typeOf("a.avsc", "\r\n")).hasMessageContaining("is empty");
    }
}
