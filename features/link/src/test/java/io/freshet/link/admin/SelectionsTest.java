// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.link.state.Link.Selection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SelectionsTest {
    private static final Selection OLD = new Selection(List.of(".*", "orders"), List.of("g.*"), true, true);

    private static Selection topics(String... patterns) {
        return new Selection(List.of(patterns), List.of(), false, false);
    }

    private static Stream<String> dropped(Selection less) {
        return Stream.of("orders", "logs").filter(Selections.dropped(less, Selections.minus(OLD, less)));
    }

    @Test
    void aTopicStaysWhileAnyPatternSelectsIt() {
        assertThat(dropped(topics(".*"))).containsExactly("logs");
        assertThat(dropped(topics("orders"))).isEmpty();
        assertThat(dropped(topics("orders", ".*"))).containsExactly("orders", "logs");
        assertThat(dropped(new Selection(List.of(), List.of("g.*"), true, false)))
                .isEmpty();
    }

    @Test
    void anExclusionOverridesThePatternsUntilItIsAdded() {
        Selection less = new Selection(List.of(), List.of(), false, false, List.of("orders"));

        assertThat(dropped(less)).containsExactly("orders");
        assertThat(Selections.plus(Selections.minus(OLD, less), topics("orders")))
                .isEqualTo(OLD);
    }

    @Test
    void rejectsUnknownAndTooManyPatterns() {
        Selection many =
                topics(IntStream.range(0, 99).mapToObj(Integer::toString).toArray(String[]::new));

        assertThatThrownBy(() -> Selections.requirePatterns(OLD, topics("logs")))
                .hasMessageContaining("link exclude");
        assertThatThrownBy(() -> Selections.plus(OLD, many)).hasMessageContaining("the maximum is 100");
    }

    @Test
    void readsAnEntryWithoutExclusions() {
        String json = "{\"topics\":[\"a\"],\"groups\":[],\"acls\":false,\"quotas\":false}";

        assertThat(PeerRequest.decode(StandardCharsets.UTF_8.encode(json), Selection.class))
                .isEqualTo(topics("a"));
    }
}
