// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Browsers that watch a topic live, and one more with the overview: the requests of the console's screens, at their pace. */
final class LiveTails implements AutoCloseable {
    private static final long LIVE_PAUSE_MS = 1_000;
    private static final long OVERVIEW_PAUSE_MS = 5_000;
    private static final Pattern NEXT = Pattern.compile("\"next\":\"([^\"]*)\"");
    private static final Pattern OFFSET = Pattern.compile("\"offset\":");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int httpPort;
    private final List<Thread> browsers = new ArrayList<>();
    private final AtomicLong shown = new AtomicLong();
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    /** Opens them at once. */
    LiveTails(int httpPort, String topic, int tails) {
        this.httpPort = httpPort;
        browsers.add(new Thread(() -> repeat(this::overview, OVERVIEW_PAUSE_MS), "overview"));
        for (int i = 0; i < tails; i++) {
            browsers.add(new Thread(() -> repeat(new Tail(topic), LIVE_PAUSE_MS), "live-tail-" + i));
        }
        browsers.forEach(Thread::start);
    }

    private interface Look {
        void now() throws IOException, InterruptedException;
    }

    private void repeat(Look look, long pauseMs) {
        try {
            while (true) {
                look.now();
                Thread.sleep(pauseMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            failure.set(e);
        }
    }

    private void overview() throws IOException, InterruptedException {
        get("cluster?soon=true");
        get("events");
    }

    private final class Tail implements Look {
        private final String path;
        private String next = "";

        Tail(String topic) {
            path = "topics/" + topic + "/records?limit=100&start=end&latest=true&at=";
        }

        @Override
        public void now() throws IOException, InterruptedException {
            String page = get(path + next);
            Matcher found = NEXT.matcher(page);
            if (!found.find()) {
                throw new IOException("Not a page of records: " + page);
            }
            next = found.group(1);
            shown.addAndGet(OFFSET.matcher(page).results().count());
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + httpPort + "/api/" + path))
                .header("Accept-Encoding", "gzip")
                .build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        boolean isCompressed = response.headers().firstValue("Content-Encoding").isPresent();
        try (InputStream body = isCompressed ? new GZIPInputStream(response.body()) : response.body()) {
            String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
            if (response.statusCode() != 200) {
                throw new IOException("HTTP " + response.statusCode() + ": " + text);
            }
            return text;
        }
    }

    /** Closes the live views and returns the total number of records that they showed. Fails if one was rejected. */
    long end() throws Exception {
        close();
        Exception failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        return shown.get();
    }

    @Override
    public void close() {
        browsers.forEach(Thread::interrupt);
        try {
            for (Thread browser : browsers) {
                browser.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
