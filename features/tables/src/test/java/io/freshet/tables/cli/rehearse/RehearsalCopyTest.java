// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RehearsalCopyTest {
    private static final String FORMAT = "table.value.format";
    private static final String REGISTRY = "table.schema.registry";

    private static RehearsalCopy copy(Map<String, String> settings, Optional<String> registry) {
        return RehearsalCopy.of("orders", 1, settings, registry, "1");
    }

    @Test
    void anExternalRegistryMustBeGiven() {
        Map<String, String> external = Map.of(FORMAT, "avro", REGISTRY, "");
        assertThatThrownBy(() -> copy(external, Optional.empty())).hasMessageContaining("--schema-registry");

        RehearsalCopy copy = copy(external, Optional.of("http://registry:8081"));
        assertThat(copy.settings()).containsEntry(REGISTRY, "http://registry:8081");
        assertThat(copy.forUpserts().settings()).doesNotContainKey(REGISTRY);
    }

    @Test
    void theBuiltInRegistryAndFormatsWithoutSchemasNeedNoUrl() {
        assertThat(copy(Map.of(FORMAT, "avro"), Optional.empty()).settings()).doesNotContainKey(REGISTRY);
        assertThat(copy(Map.of(FORMAT, "json", REGISTRY, ""), Optional.empty()).settings())
                .doesNotContainKey(REGISTRY);
    }

    @Test
    void theCopyHasNoSchemaPolicy() {
        assertThat(copy(Map.of(FORMAT, "avro", "table.schema.policy", "id"), Optional.empty())
                        .settings())
                .doesNotContainKey("table.schema.policy");
    }
}
