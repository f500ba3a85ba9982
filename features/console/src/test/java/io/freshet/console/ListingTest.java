// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ListingTest {
    private static final List<String> ROWS =
            IntStream.range(0, 250).mapToObj(i -> "row-" + i).toList();
    private static final Map<String, Comparator<String>> ORDERS =
            Map.of("length", Comparator.comparing(String::length), "name", Comparator.comparing(row -> row));

    private static Listing<String> page(Map<String, String> parameters) {
        return Listing.of(ROWS, row -> row, ORDERS, "length", parameters, Map.of());
    }

    @Test
    void pagesAreCutFromTheWholeOrder() {
        assertThat(page(Map.of()).rows())
                .hasSize(100)
                .startsWith("row-0", "row-1")
                .contains("row-10");
        assertThat(page(Map.of("page", "3")).rows()).hasSize(50).endsWith("row-249");
        assertThat(page(Map.of("page", "99")).page()).isEqualTo(3);
        assertThat(page(Map.of("sort", "-name")).rows()).startsWith("row-99", "row-98");
        assertThat(page(Map.of("filter", "ROW-24")).total()).isEqualTo(11);
        assertThat(page(Map.of("filter", "none")).pages()).isEqualTo(1);
    }

    @Test
    void whatCannotBeSortedByIsNamed() {
        assertThatThrownBy(() -> page(Map.of("sort", "colour"))).hasMessageContaining("valid values are length, name");
        assertThatThrownBy(() -> page(Map.of("page", "two"))).hasMessageContaining("page=two");
    }
}
