// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

class RejectionLogTest {
    private final List<String> lines = new ArrayList<>();
    private long nowNs = Long.MAX_VALUE - 1_000;
    private final RejectionLog rejections = new RejectionLog(() -> nowNs);
    private final Logger log = rejections.filtered(new Recorder());

    @Test
    void manyRejectionsAreOneWarningThatCountsThem() {
        for (int i = 0; i < 1_000; i++) {
            log.error("Group id must be specified and non-empty: {}", "request " + i);
        }
        assertThat(lines).hasSize(1);
        assertThat(lines.get(0)).startsWith("WARN").endsWith("non-empty: request 0");
        assertThat(lines.get(0)).contains("(0 similar warnings suppressed)");
        nowNs += 10_000_000_000L;
        rejections.filtered(new Recorder()).error("Topic Data is empty: {} of {}", 7, "g");
        assertThat(lines).hasSize(2);
        assertThat(lines.get(1)).contains("(999 similar warnings suppressed)");
        assertThat(lines.get(1)).endsWith("Topic Data is empty: 7 of g");
    }

    @Test
    void fencingSuppressesNoRejection() {
        log.error("Request leader epoch is smaller than last recorded");
        log.error("Topic Data is empty");
        assertThat(lines).singleElement().asString().endsWith("(0 similar warnings suppressed): Topic Data is empty");
    }

    @Test
    void whatFailedHereStaysAnError() {
        for (int i = 0; i < 3; i++) {
            log.error("Exception while deleting records in {}", "p", new IllegalStateException("broken"));
        }
        log.info("Loaded {}", 5);
        String error = "ERROR Exception while deleting records in p java.lang.IllegalStateException: broken";
        assertThat(lines).containsExactly(error, error, error, "INFO Loaded 5");
    }

    private final class Recorder extends LegacyAbstractLogger {
        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String message,
                Object @Nullable [] arguments,
                @Nullable Throwable thrown) {
            String text = MessageFormatter.basicArrayFormat(message, arguments);
            lines.add(level + " " + text + (thrown == null ? "" : " " + thrown));
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        public boolean isTraceEnabled() {
            return true;
        }

        @Override
        public boolean isDebugEnabled() {
            return true;
        }

        @Override
        public boolean isInfoEnabled() {
            return true;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }
}
