// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KafkaErrorsTest {
    @ParameterizedTest
    @EnumSource(
            value = ErrorKind.class,
            names = {"UNAVAILABLE", "THROTTLED", "INDETERMINATE", "MISSING", "FENCED", "DENIED"})
    void clientsOfAnyAgeRepeatWhatCannotBeHadNow(ErrorKind kind) {
        Throwable error = new CompletionException(new FreshetException(kind, "why"));
        assertThat(KafkaErrors.recordCodeOf(error)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(KafkaErrors.codeOf(ApiKeys.FETCH, error)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(KafkaErrors.codeOf(ApiKeys.OFFSET_FETCH, error)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(Errors.forException(KafkaErrors.exceptionOf(ApiKeys.OFFSET_COMMIT, error)))
                .isEqualTo(Errors.NOT_COORDINATOR);
    }

    @ParameterizedTest
    @EnumSource(ErrorKind.class)
    void everyKindHasACodeOfItsOwnMeaning(ErrorKind kind) {
        FreshetException error = new FreshetException(kind, "why");
        assertThat(KafkaErrors.codeOf(error)).isNotEqualTo(Errors.NONE).isEqualTo(KafkaErrors.codeOf(kind));
        assertThat(KafkaErrors.recordCodeOf(error)).isNotEqualTo(Errors.NONE);
        assertThat(KafkaErrors.recordCodeOf(error) == Errors.UNKNOWN_SERVER_ERROR)
                .isEqualTo(kind == ErrorKind.INTERNAL);
    }

    @Test
    void aTaskThatIsRejectedDuringAShutdownIsRetriable() {
        Throwable error = new CompletionException(new RejectedExecutionException());
        assertThat(KafkaErrors.codeOf(ApiKeys.FETCH, error)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(Errors.forException(KafkaErrors.exceptionOf(ApiKeys.OFFSET_COMMIT, error)))
                .isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void kafkasOwnExceptionsKeepTheirCode() {
        assertThat(KafkaErrors.recordCodeOf(new NotLeaderOrFollowerException("moved")))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        var invalid = new RecordValidationException(Errors.INVALID_TIMESTAMP.exception("late"), List.of());
        assertThat(KafkaErrors.recordCodeOf(invalid)).isEqualTo(Errors.INVALID_TIMESTAMP);
    }
}
