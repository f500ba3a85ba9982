// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectTopicsTest {
    @ParameterizedTest
    @CsvSource({
        "orders-value, orders",
        "orders-eu-key, orders-eu",
        "orders-key-value, orders-key",
        "orders-com.acme.Order, orders",
        "orders-Order, orders",
        ":.staging:orders-value, orders",
        ":.:orders-value, orders",
        "com.acme.Order, com.acme.Order",
        "shared-types, shared-types",
        "acme/common-types.proto, acme/common-types.proto",
        "Proto:Third, Proto:Third",
        "-value, -value",
        "orders-, orders-",
        ":.staging:, ''",
        ":.staging, ''"
    })
    void aSubjectBelongsToOneTopic(String subject, String topic) {
        assertThat(SubjectTopics.topicOf(subject)).isEqualTo(topic);
    }
}
