// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;

class BrokerPoolTest {
    @Test
    void idsAndRangesSelectBrokers() {
        assertThat(BrokerPool.parse(" 9, 2-4 100-").members(Set.of(1, 2, 4, 5, 9, 99, 100, 7_000)))
                .containsExactly(9, 2, 4, 100, 7_000);
        for (String invalid : List.of("b4", "-4", "5-4", "1-2-3", "1--", "-", "1-99999999999", "4294967295-")) {
            assertThatThrownBy(() -> BrokerPool.parse(invalid), invalid)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("100-199");
        }
    }

    @Test
    void aPlainListChoosesAsEarlierReleasesDo() {
        BrokerPool pool = BrokerPool.parse("5,4,6");
        List<Integer> members = pool.members(Set.of(4, 5, 6));

        assertThat(List.of("a", "b", "c"))
                .map(topic -> pool.committer(topic, members).orElseThrow())
                .containsExactly(4, 6, 5);
    }

    @Test
    void aNewBrokerInARangeTakesItsShareAndNoOtherTableMoves() {
        BrokerPool pool = BrokerPool.parse("1-");

        List<Integer> destinations = IntStream.range(0, 1_000)
                .mapToObj(number -> "topic" + number)
                .filter(topic ->
                        !pool.committer(topic, List.of(1, 2, 3)).equals(pool.committer(topic, List.of(1, 2, 3, 4))))
                .map(topic -> pool.committer(topic, List.of(1, 2, 3, 4)).orElseThrow())
                .toList();

        assertThat(destinations).hasSizeBetween(200, 300).containsOnly(4);
    }
}
