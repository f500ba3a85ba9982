// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.fake.SimRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class UploadRetriesTest {
    @Test
    void aStopFailsAWaitingRetryWithoutTheScheduler() {
        AtomicBoolean isStopped = new AtomicBoolean();
        UploadRetries retries = new UploadRetries(new SimRuntime(0), isStopped::get);
        CompletableFuture<Void> put = retries.untilDone(
                "put",
                error -> false,
                () -> CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "down")));
        assertThat(put).isNotDone();

        isStopped.set(true);
        retries.onStop();

        assertThat(put).isCompletedExceptionally();
    }
}
