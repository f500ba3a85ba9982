// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

class S3ErrorsTest {
    @Test
    void aWrongClockIsRetriedAndNamed() {
        FreshetException error = of(403, "RequestTimeTooSkewed");
        assertThat(error.kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        assertThat(error).hasMessageContaining("correct this machine's clock");
    }

    @Test
    void rejectedCredentialsAreFinal() {
        FreshetException error = of(403, "SignatureDoesNotMatch");
        assertThat(error.kind()).isEqualTo(ErrorKind.DENIED);
        assertThat(error).hasMessageContaining("check the credentials");
    }

    @Test
    void anUnknownHostMayBeABucketThatBelongsInThePath() {
        SdkClientException error = SdkClientException.create("unreachable", new UnknownHostException("b.minio"));
        FreshetException reported = S3Errors.of("list", "a/", "s3://b", error);
        assertThat(reported.kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        assertThat(reported).hasMessageContaining("b.minio").hasMessageContaining("pathStyle=true");
    }

    @Test
    void aRejectedCertificateIsReportedWithItsCause() {
        SSLException error = new SSLException("General problem", new CertificateException("No name matching b"));
        assertThat(S3Errors.of("read", "k", "s3://b", error))
                .hasMessageContainingAll("No name matching b", "trustStore");
    }

    @Test
    void aFailedCredentialProcessIsNotTheCallersMistake() {
        Exception error = new IllegalStateException("Failed to refresh process-based credentials.");
        assertThat(S3Errors.of("read", "k", "s3://b", error).kind()).isEqualTo(ErrorKind.DENIED);
    }

    private static FreshetException of(int status, String code) {
        AwsErrorDetails details = AwsErrorDetails.builder()
                .errorCode(code)
                .errorMessage("Forbidden")
                .serviceName("S3")
                .build();
        return S3Errors.of(
                "list",
                "a/",
                "s3://b",
                S3Exception.builder()
                        .statusCode(status)
                        .awsErrorDetails(details)
                        .build());
    }
}
