// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyVariables;
import io.freshet.objectstore.http.ConnectionErrors;
import io.freshet.objectstore.http.HttpReply;
import io.freshet.objectstore.http.ProxyPages;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The one table from errors of the SDK and of S3 servers to kinds. A server's error code goes before its status. */
public final class S3Errors {
    private static final Map<String, ErrorKind> KIND_BY_CODE = Map.ofEntries(
            Map.entry("SlowDown", ErrorKind.THROTTLED),
            Map.entry("SlowDownRead", ErrorKind.THROTTLED),
            Map.entry("SlowDownWrite", ErrorKind.THROTTLED),
            Map.entry("Throttling", ErrorKind.THROTTLED),
            Map.entry("ThrottlingException", ErrorKind.THROTTLED),
            Map.entry("RequestLimitExceeded", ErrorKind.THROTTLED),
            Map.entry("TooManyRequests", ErrorKind.THROTTLED),
            Map.entry("QuotaExceeded", ErrorKind.THROTTLED),
            Map.entry("InternalError", ErrorKind.UNAVAILABLE),
            Map.entry("ServiceUnavailable", ErrorKind.UNAVAILABLE),
            Map.entry("RequestTimeout", ErrorKind.UNAVAILABLE),
            Map.entry("IncompleteBody", ErrorKind.UNAVAILABLE),
            Map.entry("BadDigest", ErrorKind.UNAVAILABLE),
            Map.entry("XAmzContentChecksumMismatch", ErrorKind.UNAVAILABLE),
            Map.entry("OperationAborted", ErrorKind.UNAVAILABLE),
            Map.entry("ConditionalRequestConflict", ErrorKind.UNAVAILABLE),
            Map.entry("RequestTimeTooSkewed", ErrorKind.UNAVAILABLE), // the client syncs its clock from this response
            Map.entry("ExpiredToken", ErrorKind.DENIED),
            Map.entry("InvalidToken", ErrorKind.DENIED),
            Map.entry("InvalidRange", ErrorKind.CORRUPT));

    private static final String CHECK_URI = "check endpoint, region and pathStyle in the object store URI";
    private static final String REGION_HEADER = "x-amz-bucket-region";

    /** The SDK's chain keeps only the messages of its providers. These are from STS, SSO and the agent of a container. */
    private static final Pattern IDENTITY_OUTAGE = Pattern.compile(
            "Status Code: (5..|429)|Rate exceeded|Cannot connect to|Unable to execute HTTP request|credentials from metadata service");

    private S3Errors() {}

    /** What {@code error} means for {@code op} on {@code key} in {@code store}. */
    static FreshetException of(String op, String key, String store, Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        FreshetException ours = find(cause, FreshetException.class);
        if (ours != null) {
            return ours;
        }
        ErrorKind kind = kindOf(op, cause);
        return new FreshetException(
                kind,
                store + ": " + op + " of '" + key + "' failed: " + describe(cause) + "; " + advice(kind, cause),
                cause);
    }

    /** For a library with its own S3 client: the kind of the SDK's error that has caused {@code error}; empty if there is none. */
    public static Optional<ErrorKind> kindOfCause(Throwable error) {
        return Optional.ofNullable(find(error, SdkException.class)).map(S3Errors::kindOf);
    }

    /** The kind of a failure of one key in a multi-object delete, whose reason begins with the error code. */
    public static ErrorKind kindOfFailedDelete(String reason) {
        return KIND_BY_CODE
                        .getOrDefault(reason.split(":", 2)[0], ErrorKind.DENIED)
                        .isRetriable()
                ? ErrorKind.UNAVAILABLE
                : ErrorKind.DENIED;
    }

    /** The exception that the SDK throws for the same response. */
    static AwsServiceException ofReply(HttpReply reply) {
        return S3Exception.builder()
                .statusCode(reply.status())
                .requestId(reply.headers().get("x-amz-request-id"))
                .extendedRequestId(reply.headers().get("x-amz-id-2"))
                .awsErrorDetails(AwsErrorDetails.builder()
                        .serviceName("S3")
                        .sdkHttpResponse(SdkHttpResponse.builder()
                                .statusCode(reply.status())
                                .putHeader(REGION_HEADER, reply.header(REGION_HEADER))
                                .build())
                        .errorCode(element(reply.text(), "Code"))
                        .errorMessage(element(reply.text(), "Message"))
                        .build())
                .build();
    }

    static FreshetException ofReplacedToken(String store, AwsServiceException response) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                store + " rejected the session token (" + describe(response) + "); retry with a new one",
                response);
    }

    /** Tolerates a truncated body, and the error page of a proxy. */
    private static @Nullable String element(String xml, String name) {
        Matcher element = Pattern.compile("<" + name + ">([^<]*)<").matcher(xml);
        return element.find() ? element.group(1).strip() : null;
    }

    private static ErrorKind kindOf(String op, Throwable error) {
        if (error instanceof SdkServiceException response) {
            if ((op.equals("put-if-absent") && isNotImplemented(response))
                    || (op.equals("list") && isWrongRegion(response))) {
                return ErrorKind.INVALID; // the store is unsuitable, which ends a start
            }
            if (code(response) == null
                    && response.requestId() == null
                    && ProxyPages.needsOrigin(response.statusCode())) {
                return ErrorKind.UNAVAILABLE;
            }
            if (op.equals("read")
                    && response.statusCode() == 404
                    && (code(response) == null || !isNotFound(response))) {
                // A missing bucket or the page of a proxy does not show that the object is lost.
                return ErrorKind.DENIED;
            }
        }
        return kindOf(error);
    }

    private static boolean isNotImplemented(SdkServiceException response) {
        return response.statusCode() == 501 || "NotImplemented".equals(code(response));
    }

    private static boolean isWrongRegion(SdkServiceException response) {
        return response.statusCode() == 301 || "AuthorizationHeaderMalformed".equals(code(response));
    }

    private static ErrorKind kindOf(Throwable error) {
        if (error instanceof SdkServiceException response) {
            String code = code(response);
            ErrorKind byCode = code == null ? null : KIND_BY_CODE.get(code);
            return byCode != null ? byCode : HttpReply.kindOfStatus(response.statusCode(), code != null);
        }
        if (isTransient(error)) {
            return ErrorKind.UNAVAILABLE;
        }
        String message = String.valueOf(error.getMessage());
        if (message.contains("credentials")) {
            return IDENTITY_OUTAGE.matcher(message).find() ? ErrorKind.UNAVAILABLE : ErrorKind.DENIED;
        }
        if (error instanceof SdkClientException) {
            return ErrorKind.UNAVAILABLE;
        }
        return error instanceof IllegalStateException ? ErrorKind.INVALID : ErrorKind.INTERNAL;
    }

    private static boolean isTransient(Throwable error) {
        return error instanceof ApiCallTimeoutException
                || error instanceof ApiCallAttemptTimeoutException
                || error instanceof CancellationException
                || find(error, IOException.class) != null
                || find(error, TimeoutException.class) != null
                || String.valueOf(error.getMessage()).contains("Acquire operation took longer");
    }

    /** Whether the server rejected a conditional put because the object exists. */
    static boolean isPreconditionFailed(Throwable error) {
        return FreshetException.unwrap(error) instanceof SdkServiceException response && response.statusCode() == 412;
    }

    /** Whether the server does not support the request, which it reports either explicitly or as a bad request. */
    static boolean isNotUnderstood(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        return cause instanceof SdkServiceException response
                && (response.statusCode() == 400 || response.statusCode() == 501)
                && !KIND_BY_CODE.containsKey(String.valueOf(code(response)));
    }

    /** Whether the server knows who asks, and does not let them do it. */
    static boolean isForbidden(Throwable error) {
        return FreshetException.unwrap(error) instanceof SdkServiceException response
                && response.statusCode() == 403
                && kindOf(response) == ErrorKind.DENIED;
    }

    /** Whether that may be because of one of AWS's checksum headers. */
    static boolean mayRejectChecksum(Throwable error) {
        return isNotUnderstood(error)
                && FreshetException.unwrap(error) instanceof SdkServiceException response
                && (response.statusCode() == 501
                        || String.valueOf(response.getMessage()).contains("checksum"));
    }

    private static boolean isClockWrong(Throwable error) {
        return error instanceof SdkServiceException response && "RequestTimeTooSkewed".equals(code(response));
    }

    /** Whether the response status is 404. */
    static boolean isNotFound(Throwable error) {
        return FreshetException.unwrap(error) instanceof S3Exception response
                && response.statusCode() == 404
                && !"NoSuchBucket".equals(code(response));
    }

    static @Nullable String code(SdkServiceException response) {
        return response instanceof AwsServiceException aws && aws.awsErrorDetails() != null
                ? aws.awsErrorDetails().errorCode()
                : null;
    }

    private static String describe(Throwable error) {
        if (ProxyPageCheck.hasCaused(error)) {
            return ProxyPages.MESSAGE;
        }
        if (error instanceof SdkServiceException response) {
            String code = code(response);
            return "status " + response.statusCode() + ", " + (code == null ? "" : code + ": ") + response.getMessage();
        }
        if (isWithoutCredentials(error)) {
            return "no credentials were found (environment, system properties, web identity, profile, container, instance): "
                    + FreshetException.unwrap(error).getMessage();
        }
        return ConnectionErrors.describe(error);
    }

    private static boolean isWithoutCredentials(Throwable error) {
        return error instanceof SdkClientException
                && String.valueOf(error.getMessage()).contains("Unable to load credentials");
    }

    private static String advice(ErrorKind kind, Throwable cause) {
        if (isClockWrong(cause)) {
            return "correct this machine's clock";
        }
        UnknownHostException unknown = find(cause, UnknownHostException.class);
        if (unknown != null) {
            return "the host name cannot be resolved (" + unknown.getMessage()
                    + "): check the endpoint in the object store URI, and add pathStyle=true if the server"
                    + " does not accept the bucket as part of the host name";
        }
        if (ConnectionErrors.isCertificateRejected(cause)) {
            return ConnectionErrors.CERTIFICATE_ADVICE;
        }
        String specific = cause instanceof S3Exception response && !kind.isRetriable() && !kind.isDamage()
                ? rejectionAdvice(response)
                : null;
        if (specific != null) {
            return specific;
        }
        return switch (kind) {
            case DENIED ->
                "check the credentials (AWS_ACCESS_KEY_ID, profile or role), the bucket's policy and this machine's clock";
            case MISSING -> "check that the bucket exists and reload the metadata that refers to the object";
            case INVALID -> CHECK_URI;
            case THROTTLED -> "the store is throttling requests: retry later";
            case UNAVAILABLE ->
                "retry; if the error persists, check the endpoint and the network" + ProxyVariables.advice();
            case CORRUPT -> "the object ends before the requested range: check the metadata that refers to this range";
            default -> "report this as a bug";
        };
    }

    /** Null if the credentials are the likely cause. */
    private static @Nullable String rejectionAdvice(S3Exception response) {
        String code = String.valueOf(code(response));
        if (isNotImplemented(response)) {
            return "the store does not support this request: upgrade it or use another store";
        }
        if (isWrongRegion(response)) {
            return Optional.ofNullable(response.awsErrorDetails())
                    .map(AwsErrorDetails::sdkHttpResponse)
                    .flatMap(http -> http.firstMatchingHeader(REGION_HEADER))
                    .filter(region -> !region.isEmpty())
                    .map(region -> "set region=" + region + " in the object store URI")
                    .orElse(CHECK_URI);
        }
        if (code.startsWith("KMS.")) {
            return "check that the KMS key exists, is enabled and may be used by this process";
        }
        return switch (response.statusCode()) {
            case 401, 403 -> null;
            case 404 -> "check that the bucket exists, and " + CHECK_URI;
            default -> KIND_BY_CODE.containsKey(code) ? null : CHECK_URI;
        };
    }

    static <T extends Throwable> @Nullable T find(Throwable error, Class<T> type) {
        Throwable current = error;
        for (int depth = 0; current != null && depth < 20; depth++) {
            if (type.isInstance(current)) {
                return type.cast(current);
            }
            current = current.getCause();
        }
        return null;
    }
}
