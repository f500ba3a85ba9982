// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableNameTest {
    @Test
    void aTopicsDotsAreNoNamespaces() {
        assertThat(TableName.ofTopic("shop.orders-2")).hasToString("topics.shop_orders-2");
        assertThat(TableName.parse("a.b.Straße")).hasToString("a.b.Straße");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "a.", "a..b", "../a.b", "a.b/c", "a.b c"})
    void whatCannotBeADirectoryIsNoName(String text) {
        assertThatThrownBy(() -> TableName.parse(text)).hasMessageContaining("use namespace.table");
    }
}
