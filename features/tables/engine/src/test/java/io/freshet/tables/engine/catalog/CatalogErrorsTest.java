// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import org.apache.iceberg.rest.ErrorHandlers;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

class CatalogErrorsTest {
    private static ErrorKind kindOfFailedCommit(Throwable cause) {
        return CatalogErrors.of(new FreshetException(ErrorKind.UNAVAILABLE, "The commit failed", cause))
                .kind();
    }

    @ParameterizedTest
    @CsvSource({
        "400,INVALID,UNAVAILABLE",
        "401,DENIED,DENIED",
        "403,DENIED,DENIED",
        "409,UNAVAILABLE,UNAVAILABLE",
        "413,INVALID,INVALID",
        "422,INVALID,INVALID",
        "429,UNAVAILABLE,UNAVAILABLE",
        "503,INDETERMINATE,UNAVAILABLE"
    })
    void responsesToACommit(int status, ErrorKind direct, ErrorKind wrapped) {
        ErrorResponse response = ErrorResponse.builder()
                .responseCode(status)
                .withType("Error")
                .withMessage("no")
                .build();
        Throwable error =
                catchThrowable(() -> ErrorHandlers.tableCommitHandler().accept(response));

        assertThat(CatalogErrors.of(error).kind()).isEqualTo(direct);
        assertThat(kindOfFailedCommit(error)).isEqualTo(wrapped);
    }

    @ParameterizedTest
    @CsvSource({"400,UNAVAILABLE", "403,DENIED", "404,UNAVAILABLE", "429,UNAVAILABLE", "503,UNAVAILABLE"})
    void responsesToIcebergsS3Client(int status, ErrorKind kind) {
        Throwable error = S3Exception.builder().statusCode(status).message("no").build();
        assertThat(CatalogErrors.of(error).kind()).isEqualTo(kind);
    }

    @Test
    void anUnreachableStoreIsTransientAlsoInsideAnotherException() {
        Throwable error = SdkClientException.create("Unable to execute HTTP request", new ConnectException());
        assertThat(CatalogErrors.of(new IllegalStateException(error)).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
    }

    @Test
    void metadataThatCannotBeSerializedIsNotTransient() {
        assertThat(kindOfFailedCommit(new UncheckedIOException(new StreamConstraintsException("nesting depth"))))
                .isEqualTo(ErrorKind.INVALID);
        assertThat(kindOfFailedCommit(new UncheckedIOException(new IOException("disk full"))))
                .isEqualTo(ErrorKind.UNAVAILABLE);
    }
}
