// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the state of the backup from its process, which can neither write to the cluster's store nor connect to a node. Thread-safe. */
public final class BackupCheck {
    public static final String URL_CONFIG = "backup.metrics.url";

    private static final Pattern AGE = Pattern.compile("(?m)^freshet_backup_age_seconds (\\d{1,15}|\\+Inf)$");
    private static final Duration MAX_AGE = Duration.ofMinutes(15);
    private static final int TIMEOUT_MS = 2_000;
    private static final int MAX_BYTES = 64 << 10;

    private BackupCheck() {}

    /** Blocks for a few seconds at most. */
    static List<Problem> problems(String url) {
        String metrics;
        try {
            URLConnection connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            try (InputStream in = connection.getInputStream()) {
                metrics = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            }
        } catch (IOException | IllegalArgumentException e) {
            metrics = "";
        }
        return problemsIn(metrics);
    }

    /** Returns the most serious problem. */
    static List<Problem> problemsIn(String metrics) {
        Matcher age = AGE.matcher(metrics);
        if (!age.find()) {
            return List.of(Problem.bad(
                    "backup",
                    "",
                    "The backup process does not respond",
                    "Start bin/freshet storage backup --follow --metrics-listener, or correct " + URL_CONFIG));
        }
        String advice =
                "Check the log of the backup process. If it reports that the store lacks objects, check the bucket's lifecycle rules at once";
        long inSource = damaged(metrics, "source");
        if (inSource > 0) {
            return List.of(Problem.bad(
                    "backup", "", "The backup cannot read " + inSource + " objects of the cluster's store", advice));
        }
        String verify =
                "Run bin/freshet storage backup --verify with --bucket, and check the lifecycle rules of the backup's bucket";
        long inNewest = damaged(metrics, "newest_point");
        if (inNewest > 0) {
            return List.of(Problem.bad(
                    "backup",
                    "",
                    "The newest point of the backup has " + inNewest + " missing or damaged objects",
                    verify));
        }
        if (age.group(1).equals("+Inf")) {
            return List.of(Problem.bad("backup", "", "The backup has no point yet", advice));
        }
        Duration old = Duration.ofSeconds(Long.parseLong(age.group(1)));
        if (old.compareTo(MAX_AGE) > 0) {
            return List.of(Problem.bad("backup", "", "The backup is " + old.toMinutes() + " minutes old", advice));
        }
        long inOlder = damaged(metrics, "older_points");
        return inOlder == 0
                ? List.of()
                : List.of(Problem.note(
                        "backup",
                        "",
                        "Older points of the backup have " + inOlder + " missing or damaged objects",
                        verify));
    }

    /** The process of release 0.4.0 does not have this metric. */
    private static long damaged(String metrics, String scope) {
        Matcher count = Pattern.compile("(?m)^freshet_backup_damaged_objects\\{scope=\"" + scope + "\"} (\\d{1,15})$")
                .matcher(metrics);
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }
}
