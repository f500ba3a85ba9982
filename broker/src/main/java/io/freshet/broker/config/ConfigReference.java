// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef;

/** Writes docs/reference/configuration.md from the definitions; a test keeps the file fresh. */
final class ConfigReference {
    private static final String AFTER_THE_TABLE = """

            ## The file

            `server.properties` may be saved in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark, with any line ends. A file in no Unicode
            encoding is read as ISO-8859-1, as Java's format has it. A value that cannot be meant so (a Cyrillic path saved as windows-1251) stops the
            start: save the file as UTF-8. Spaces around keys and values are no part of them. The same holds for `--command-config` and, without the
            ISO-8859-1 part, for the JSON of `freshet storage fsck --rebuild --map`.

            - `log.retention.hours`, `.minutes` and `.ms` of `-1` keep records for ever, and so does any negative number. `0` is refused, since it
              would delete every record at once.
            - `connections.max.idle.ms=-1` never closes a silent connection.
            - `http.listener`: `*:8080` and `:8080` stand for all addresses of the machine.
            - `storage.uri`: a `file:` URI may be written with %-escapes or as the path is. Objects of 1 MiB and more are read and written past the
              page cache where the file system allows that. With `file:///path?direct=false` they go through it: that takes more CPU, and helps where the
              disk is slow and much memory is free.

            ## Settings without effect

            A warning names each at the start.

            | setting | why |
            |---|---|
            | second and further entries of `log.dirs` | records live in the object store; the first folder holds what is local |
            | `remote.*`; a topic's `remote.storage.enable`, `local.retention.*` | all records live in the object store anyway |
            | `controlled.shutdown.enable` | `controlled.shutdown.timeout.ms=0` stops a broker without moving its partitions |
            | `metric.reporters`, `client.quota.callback.class`, `create.topic.policy.class.name`, `alter.config.policy.class.name` | no plug-ins are loaded |
            """;

    private ConfigReference() {}

    static String markdown() {
        StringBuilder text = new StringBuilder("""
                # Configuration

                <!-- Generated from FreshetKeys; a test compares. -->

                A node reads a `server.properties` file, as Kafka does, with Kafka's names: `listeners`, `advertised.listeners`, `node.id`,
                `process.roles`, `log.dirs`, `log.retention.*`, `num.partitions`, `message.max.bytes`, `group.*`, `offsets.*` and so on. A key
                that is nearly another one stops the start and names that one, and so does an unknown one that begins as Freshet's own (`storage.`,
                `wal.`, `cache.`, `http.`, `balance.`, `cost.`, `freshet.`). Keys of older Kafka versions and of plug-ins are taken, and a warning says that they
                have no effect. Topic configurations are Kafka's.
                Keys of Kafka that speak of replicas, log segments' files or cleaner threads are accepted and have nothing to act on. Where
                nothing is said, `controller.quorum.election.timeout.ms` is 500, and `controller.quorum.fetch.timeout.ms` 1500 to 1800, another one for
                each voter.

                These keys are Freshet's own:

                | key | type | default | meaning |
                |---|---|---|---|
                """);
        FreshetKeys.CONFIG_DEF.configKeys().values().stream()
                .sorted((a, b) -> a.name.compareTo(b.name))
                .forEach(key -> text.append("| `")
                        .append(key.name)
                        .append("` | ")
                        .append(key.type().name().toLowerCase(Locale.ROOT))
                        .append(" | ")
                        .append(defaultOf(key))
                        .append(" | ")
                        .append(key.documentation)
                        .append(" |\n"));
        return text.append(AFTER_THE_TABLE).toString();
    }

    private static String defaultOf(ConfigDef.ConfigKey key) {
        Object value = key.defaultValue;
        return value == null || value.toString().isEmpty() ? "empty" : "`" + value + "`";
    }
}
