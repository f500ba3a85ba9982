// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries of the catalog change only from what their writer knew, and outlive the process, in the log and in snapshots. */
class CatalogEntriesTest {
    @TempDir
    Path directory;

    @Test
    void changesOnlyWhatIsAsExpected() {
        TestNode.format(directory);
        try (TestNode node = TestNode.start(directory)) {
            assertThat(swap(node, "a", null, "1")).isTrue();
            assertThat(swap(node, "a", null, "2")).isFalse();
            assertThat(swap(node, "a", "1", "2")).isTrue();
            assertThat(swap(node, "a", "1", "2")).as("the answer was lost").isTrue();
            assertThat(swap(node, "a", "1", "3")).isFalse();
            assertThat(swap(node, List.of(new EntryChange("a", "2", null), new EntryChange("b", "not so", "2"))))
                    .as("all or nothing")
                    .isFalse();
            assertThat(node.node.catalog().startingWith("")).hasToString("{a=2}");
            assertThat(swap(node, List.of(new EntryChange("a", "2", null), new EntryChange("b", null, "2"))))
                    .isTrue();
            assertThat(node.node.catalog().startingWith("")).hasToString("{b=2}");
            assertThatThrownBy(() -> swap(node, "", null, "1")).isInstanceOf(FreshetException.class);
        }
    }

    @Test
    void oneOfManyWritersWins() {
        TestNode.format(directory);
        try (TestNode node = TestNode.start(directory)) {
            List<CompletableFuture<Boolean>> responses = IntStream.range(0, 20)
                    .mapToObj(i -> node.controller.swapCatalogEntries(
                            List.of(new EntryChange("a", null, Integer.toString(i)))))
                    .toList();
            assertThat(responses.stream().filter(TestNode::get)).hasSize(1);
        }
    }

    @Test
    void survivesRestartsWithAndWithoutASnapshot() {
        TestNode.format(directory);
        try (TestNode node = TestNode.start(directory)) {
            swap(node, "kept", null, "ä\n");
            swap(node, "removed", null, "1");
            swap(node, "removed", "1", null);
        }
        try (TestNode node = TestNode.start(directory, TestNode.NODE_ID, 1).register()) {
            assertThat(node.node.catalog().startingWith("")).containsOnlyKeys("kept");
            for (int i = 0; i < 50; i++) {
                node.reserveId(); // each is followed by a snapshot, as the limit is one byte
            }
        }
        try (TestNode node = TestNode.start(directory)) {
            assertThat(node.node.catalog().get("kept")).contains("ä\n");
            assertThat(node.node.catalog().size()).isOne();
        }
    }

    private static boolean swap(TestNode node, String name, @Nullable String expected, @Nullable String next) {
        return swap(node, List.of(new EntryChange(name, expected, next)));
    }

    private static boolean swap(TestNode node, List<EntryChange> changes) {
        return TestNode.get(node.controller.swapCatalogEntries(changes));
    }
}
