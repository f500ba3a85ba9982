// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.cli.Freshet;
import io.freshet.tests.kit.Command;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/** Runs {@code freshet link} for the link {@code old} in this process, and keeps the output. Used by one thread at a time. */
public final class LinkCommandLine {
    private final String bootstrap;
    private final StringBuilder transcript = new StringBuilder();
    private String last = "";

    public LinkCommandLine(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    public static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(Long.getLong("freshet.link.timeout.seconds", 120)))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(check);
    }

    /** Standard error is part of the output. */
    public Command run(String command, String... options) throws ReflectiveOperationException {
        List<String> all = new ArrayList<>(List.of("link", command, "old", "--bootstrap-server", bootstrap));
        all.addAll(List.of(options));
        Method run = Freshet.class.getDeclaredMethod("run", String[].class);
        run.setAccessible(true);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = System.out;
        PrintStream err = System.err;
        int code;
        try (PrintStream captured = new PrintStream(bytes, true, UTF_8)) {
            System.setOut(captured);
            System.setErr(captured);
            code = (int) run.invoke(null, (Object) all.toArray(String[]::new));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        String text = "$ freshet " + String.join(" ", all) + "\n" + bytes.toString(UTF_8);
        if (!text.equals(last)) {
            out.println(text);
            transcript.append(text);
            last = text;
        }
        return new Command(code, bytes.toString(UTF_8), "");
    }

    /** Retries the command until it exits with 0. */
    public void succeed(String command, String... options) {
        eventually(() -> {
            Command result = run(command, options);
            assertThat(result.code()).as(result.output()).isZero();
        });
    }

    public void awaitStatus(String... parts) {
        eventually(() -> assertThat(run("status").output()).contains(parts));
    }

    public String transcript() {
        return transcript.toString();
    }
}
