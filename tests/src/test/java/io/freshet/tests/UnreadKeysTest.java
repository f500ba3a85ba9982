// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.freshet.broker.config.IgnoredKeys;
import io.freshet.broker.config.KafkaSettings;
import io.freshet.broker.config.TopicDefaults;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A key that the server accepts either takes effect or causes a warning. */
@NullMarked
class UnreadKeysTest {
    @Test
    void everyAcceptedKeyIsReadOrDeclaredAsIgnored() throws IOException {
        List<String> server = ProductClasses.ALL.stream()
                .filter(type -> ModuleGraph.moduleOf(type).matches("broker|server|metadata|rpc|protocol|features/.*"))
                .filter(type ->
                        !ModuleGraph.isCommand(type) && !ModuleGraph.ON_DEMAND.contains(ModuleGraph.moduleOf(type)))
                .map(JavaClass::getName)
                .toList();
        Set<String> constants = ReachableConstants.from(server);

        Set<String> unread = new TreeSet<>(KafkaSettings.DEFINITION.names());
        unread.removeAll(constants);
        // The S3 and express WALs add their prefix to the same names.
        unread.removeIf(key -> constants.contains(key.replaceFirst("^wal\\.(s3|express)\\.", "")));
        // Kafka loads its login modules and callback handlers by name, and passes them all keys.
        unread.removeIf(key -> key.startsWith("sasl."));
        // These become topic configurations.
        TopicDefaults.SYNONYMS.values().forEach(keys -> keys.forEach(key -> unread.remove(key.name())));

        assertThat(unread).contains("num.io.threads", "offsets.load.buffer.size");
        assertThat(unread)
                .filteredOn(key -> IgnoredKeys.reason(key).isEmpty())
                .as("keys that nothing reads; use them, or add them to IgnoredKeys")
                .isEmpty();
    }
}
