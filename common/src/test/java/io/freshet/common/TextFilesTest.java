// SPDX-License-Identifier: Apache-2.0
package io.freshet.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    @TempDir
    Path directory;

    private Path saved(String text, String encoding) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(Charset.forName(encoding)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void theUnicodeEncodingsAreReadWithAndWithoutAMark(String encoding) throws IOException {
        String text = "# größe\r\nlog.dirs=/данные\r\nnode.id = 1 \r\n";

        for (String mark : new String[] {"", "\uFEFF"}) {
            assertThat(TextFiles.read(saved(mark + text, encoding))).isEqualTo(text);
            assertThat(TextFiles.readProperties(saved(mark + text, encoding)))
                    .hasSize(2)
                    .containsEntry("log.dirs", "/данные")
                    .containsEntry("node.id", "1");
        }
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, # größe", "windows-1251, # размер данных", "windows-1252, # größe – „viel“"})
    void commentsMayBeInAnyCodePage(String encoding, String comment) throws IOException {
        assertThat(TextFiles.readProperties(saved(comment + "\nnode.id=1\n", encoding)))
                .hasSize(1)
                .containsEntry("node.id", "1");
    }

    @Test
    void aValueInACodePageIsLatinOrRejected() throws IOException {
        assertThat(TextFiles.readProperties(saved("log.dirs=/größe\n", "ISO-8859-1")))
                .containsEntry("log.dirs", "/größe");
        assertThatThrownBy(() -> TextFiles.readProperties(saved("log.dirs=/данные\n", "windows-1251")))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("log.dirs")
                .hasMessageContaining("Save the file as UTF-8");
        assertThatThrownBy(() -> TextFiles.read(saved("[\n\"größe\"]", "ISO-8859-1")))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("at line 2; save the file as UTF-8");
    }

    @Test
    void spacesThatCannotBeSeenAreNoPartOfAValue() throws IOException {
        assertThat(TextFiles.readProperties(saved("wal.path=/a b\u00A0\u200B\t\n\u00A0node.id=1", "UTF-8")))
                .containsEntry("wal.path", "/a b")
                .containsEntry("node.id", "1");
    }

    @Test
    void whatCannotBeReadIsNamed() throws IOException {
        assertThatThrownBy(() -> TextFiles.read(directory)).hasMessageContaining("it is a directory");
        assertThatThrownBy(() -> TextFiles.read(directory.resolve("none"))).hasMessageContaining("none does not exist");
        assertThatThrownBy(() -> TextFiles.readProperties(saved("log.dirs=C:\\users", "UTF-8")))
                .hasMessageContaining("Escape a backslash by doubling it");
        assertThat(TextFiles.readProperties(saved("", "UTF-8"))).isEmpty();
        assertThat(TextFiles.read(saved("1", "UTF-8"))).isEqualTo("1");
    }
}
