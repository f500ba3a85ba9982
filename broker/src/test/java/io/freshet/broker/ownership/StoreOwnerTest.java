// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.StoreMark;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreOwnerTest {
    @Test
    void keepsItsForm() {
        StoreOwner owner = new StoreOwner("I8GC1cuQTuCL81cnXOMj0g", 1234, new StoreMark(new UUID(1, 2), 56));
        byte[] line = "freshet-store 1 I8GC1cuQTuCL81cnXOMj0g 1234 00000000-0000-0001-0000-000000000002 56\n"
                .getBytes(StandardCharsets.UTF_8);
        assertThat(owner.encode()).isEqualTo(line);
        assertThat(StoreOwner.decode(line, "here")).isEqualTo(owner);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "freshet-store 2 a 0\n",
                "freshet-store 1 a 0",
                "freshet-store 1 a\n",
                "freshet-store 1 a -1\n",
                "freshet-store 1 a 9999999999999999999\n"
            })
    void whatItDoesNotKnowIsNoOwner(String text) {
        assertThatThrownBy(() -> StoreOwner.decode(text.getBytes(StandardCharsets.UTF_8), "Object meta/owner"))
                .hasMessageContaining("Object meta/owner");
    }

    @Test
    void aDirectoryRemembersTheOwnerItSawLast(@TempDir Path directory) {
        assertThat(StoreOwnerFile.load(directory)).isEmpty();
        StoreOwnerFile.save(directory, "first");
        StoreOwnerFile.save(directory, "second");
        assertThat(StoreOwnerFile.load(directory)).contains("second");
    }
}
