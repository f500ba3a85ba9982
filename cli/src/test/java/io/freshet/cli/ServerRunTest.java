// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.server.NodeServer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ServerRunTest {
    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "INDETERMINATE", "THROTTLED", "MISSING", "DENIED"})
    void aRejoinWaitsForTheStoreUntilItIsStopped(ErrorKind kind) {
        assertThat(restartAndStop(kind)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"FENCED", "INVALID", "CORRUPT", "INTERNAL"})
    void aRejoinFailsOnAPermanentError(ErrorKind kind) {
        assertThatThrownBy(() -> restartAndStop(kind)).hasMessageContaining("failed to start");
    }

    private static Optional<NodeServer> restartAndStop(ErrorKind kind) {
        return ServerRun.restart(
                () -> {
                    throw new FreshetException(kind, "failed to start");
                },
                CompletableFuture.completedFuture(0));
    }
}
