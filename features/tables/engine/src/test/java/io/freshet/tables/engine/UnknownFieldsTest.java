// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Settings that refer to fields which the table does not have. */
class UnknownFieldsTest extends ExclusionFixture {
    @Test
    void aMisspelledNameIsReportedWithTheNearestOneUntilItsFieldArrives() {
        set("partition.by", "contry, day(_kafka.timestamp)");
        set("sort.by", "Id desc");
        set("column.types", "price:double, id:long, old:none");
        set("exclude.fields", "emial, phone");
        publish();
        assertThat(unknownFields()).isEmpty();

        publish("{'id':1,'country':'NO','items':[{'price':1}],'email':'a','phone':'1'}");

        assertThat(unknownFields().split("\\. "))
                .containsExactly(
                        finding("table.partition.by", "contry", "country"),
                        finding("table.sort.by", "Id", "id"),
                        finding("table.column.types", "price", "items.price"),
                        finding("table.exclude.fields", "emial", "email"));

        publish("{'Id':2,'contry':'NO','price':1,'emial':'a'}");
        assertThat(unknownFields()).isEmpty();
    }

    @Test
    void anExcludedFieldInsideJsonTextIsOnlyReportedAsUnseen() {
        set("column.types", "payload:json");
        publish("{'payload':{'email':'a'}}");
        set("exclude.fields", "payload.email");
        assertThat(unknownFields()).endsWith("'payload.email', but no record has had that field since it was excluded");

        publish("{'payload':{'email':'b'}}");
        assertThat(unknownFields()).isEmpty();
    }

    private static String finding(String setting, String name, String nearest) {
        return "%s refers to '%s', but the table has no such field yet; the nearest name is '%s'"
                .formatted(setting, name, nearest);
    }

    @Test
    void aMisspelledKeyColumnIsReportedWithoutRows() {
        set("mode", "upsert");
        set("key.columns", "shop, orderid");

        publish("{'shop':1,'order_id':1,'note':'a'}");

        assertThat(unknownFields()).startsWith(finding("table.key.columns", "orderid", "order_id") + ". To change");
    }

    @Test
    void noneRemovesThePartitioningAndTheSortOrder() {
        set("partition.by", "id");
        set("sort.by", "id");
        publish("{'id':1}");
        assertThat(table().spec().isPartitioned()).isTrue();

        set("partition.by", "none");
        set("sort.by", "none");
        publish("{'id':2,'none':1}");

        assertThat(table().spec().isPartitioned()).isFalse();
        assertThat(table().sortOrder().isSorted()).isFalse();
        assertThat(unknownFields()).isEmpty();
    }
}
