// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.registry.RegistryStore.View;
import io.freshet.schemas.registry.state.Transaction;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TransactionTest {
    /** The last two sort differently in UTF-8 and in UTF-16. */
    private static final List<String> LETTERS = List.of("a", "b", "c", "\uFFFD", "\uD83D\uDE00");

    @Test
    void aScanReturnsWhatTheStoreHasAfterTheCommit() {
        Random random = new Random(35);
        MemoryStore.Node node = new MemoryStore().new Node();
        for (int round = 0; round < 100; round++) {
            try (View before = node.view()) {
                Transaction transaction = new Transaction(before);
                for (int i = random.nextInt(60); i >= 0; i--) {
                    String key = random.ints(3, 0, LETTERS.size())
                            .mapToObj(LETTERS::get)
                            .collect(Collectors.joining());
                    transaction.apply(new Change(key, random.nextBoolean() ? null : "round " + round));
                }
                node.commit(before.revision(), transaction.changes()).join();
                try (View after = node.view()) {
                    for (String prefix : List.of("", "b", "\uFFFD")) {
                        int limit = 1 + random.nextInt(30);
                        String start = random.nextBoolean() ? "" : prefix + "ab";
                        assertThat(transaction.scan(prefix, start, limit)).isEqualTo(after.scan(prefix, start, limit));
                    }
                }
            }
        }
    }
}
