// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table dlq list}: records that did not fit, and why. */
@Command(
        name = "list",
        description = "Lists the dead letters of a topic's table by partition and offset, with the reason for each.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class DlqListCommand implements Callable<Integer> {
    private static final int SHORT = 40;

    @Mixin
    CommandOutput print;

    @Mixin
    RepairOptions repair;

    @Mixin
    DeadLetterOptions letters;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "The maximum number of dead letters to show (default: ${DEFAULT-VALUE}).")
    int limit;

    @SuppressWarnings("NullAway.Init")
    DlqListCommand() {}

    /**
     * A letter as JSON.
     *
     * @param encoding of key, value and headers: text, or base64 if one of them is no text in UTF-8
     */
    private record Shown(
            int partition,
            long offset,
            @Nullable String time,
            String encoding,
            @Nullable String key,
            @Nullable String value,
            List<Header> headers,
            String reason) {}

    private record Header(String key, @Nullable String value) {}

    private record All(String table, long count, List<Shown> letters) {}

    @Override
    public Integer call() {
        if (limit < 1) {
            throw new FreshetException(ErrorKind.INVALID, "--limit must be at least 1");
        }
        DeadLetterFilter filter = letters.filter();
        try (TopicRepair table = repair.open()) {
            Comparator<DeadLetter> order = Comparator.comparingInt(
                            (DeadLetter letter) -> letter.record().partition())
                    .thenComparingLong(letter -> letter.record().offset());
            TreeSet<DeadLetter> first = new TreeSet<>(order);
            long[] count = new long[1];
            Table found = table.letters().find().orElse(null);
            if (found != null) {
                filter.read(found, repair.topic.topic, letter -> {
                    count[0]++;
                    first.add(letter);
                    if (first.size() > limit) {
                        first.pollLast();
                    }
                });
            }
            List<Shown> shown = first.stream().map(DlqListCommand::show).toList();
            if (!shown.isEmpty()) {
                print.table(rows(shown));
            }
            print.text(
                    "%d dead letters of %s%s", count[0], table.name(), count[0] > limit ? ", " + limit + " shown" : "");
            print.json(new All(table.name(), count[0], shown));
        }
        return 0;
    }

    private static TextTable rows(List<Shown> letters) {
        TextTable rows = new TextTable(left("PARTITION"), right("OFFSET"), left("TIME"), left("VALUE"), left("REASON"));
        for (Shown one : letters) {
            rows.row(
                    one.partition(),
                    one.offset(),
                    one.time() == null ? "-" : one.time(),
                    shorten(one.value()),
                    one.reason());
        }
        return rows;
    }

    private static Shown show(DeadLetter letter) {
        List<byte @Nullable []> all = new ArrayList<>();
        all.add(letter.record().key());
        all.add(letter.record().value());
        letter.record().headers().forEach(header -> all.add(header.value()));
        boolean isText = all.stream().allMatch(DlqListCommand::isText);
        List<Header> headers = new ArrayList<>();
        letter.record()
                .headers()
                .forEach(header -> headers.add(new Header(header.key(), show(header.value(), isText))));
        long timeMs = letter.record().timestamp();
        return new Shown(
                letter.record().partition(),
                letter.record().offset(),
                timeMs < 0 ? null : Instant.ofEpochMilli(timeMs).toString(),
                isText ? "text" : "base64",
                show(letter.record().key(), isText),
                show(letter.record().value(), isText),
                headers,
                letter.reason());
    }

    private static boolean isText(byte @Nullable [] bytes) {
        try {
            return bytes == null || StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)) != null;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static @Nullable String show(byte @Nullable [] bytes, boolean isText) {
        if (bytes == null) {
            return null;
        }
        return isText
                ? new String(bytes, StandardCharsets.UTF_8)
                : Base64.getEncoder().encodeToString(bytes);
    }

    private static String shorten(@Nullable String text) {
        String line = text == null ? "null" : text;
        return line.length() <= SHORT ? line : line.substring(0, SHORT - 1) + "…";
    }
}
