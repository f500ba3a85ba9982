// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.s3.S3Errors;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.exceptions.ServiceFailureException;
import org.apache.iceberg.exceptions.ServiceUnavailableException;
import org.apache.iceberg.exceptions.UnprocessableEntityException;
import org.apache.iceberg.jdbc.UncheckedSQLException;
import org.jspecify.annotations.Nullable;

/** Classifies the errors of Iceberg's catalogs and of its S3 client. */
public final class CatalogErrors {
    /** Iceberg's REST client has no exception class for these statuses. They mean that the same request fails again. */
    private static final Pattern REJECTED =
            Pattern.compile("^Unable to process \\(code: (405|406|413|414|415|422|501)\\b");

    private static final int MAX_CAUSES = 10;

    private CatalogErrors() {}

    /** The same error with its kind; an unknown one is INTERNAL. */
    public static FreshetException of(Throwable error) {
        ErrorKind kind = error instanceof FreshetException known ? known.kind() : kind(error);
        if (kind == null || kind == ErrorKind.UNAVAILABLE) {
            // Callers wrap failed commits as UNAVAILABLE, and Iceberg wraps failures to write JSON as I/O errors.
            Optional<ErrorKind> permanent = Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .map(CatalogErrors::permanentKind)
                    .filter(Objects::nonNull)
                    .findFirst();
            if (permanent.isPresent()) {
                return new FreshetException(permanent.get(), reason(error).replace("; retry the operation", ""), error);
            }
        }
        return kind == null || error instanceof FreshetException
                ? FreshetException.of(error)
                : new FreshetException(kind, reason(error), error);
    }

    /** Excludes status 400, with which some catalogs report a conflict. A commit decides that itself. */
    private static @Nullable ErrorKind permanentKind(Throwable cause) {
        if (cause instanceof NotAuthorizedException || cause instanceof ForbiddenException) {
            return ErrorKind.DENIED;
        }
        boolean isRejected = cause instanceof UnprocessableEntityException
                || cause instanceof StreamConstraintsException
                || (cause instanceof RESTException
                        && REJECTED.matcher(String.valueOf(cause.getMessage())).find());
        return isRejected ? ErrorKind.INVALID : null;
    }

    private static @Nullable ErrorKind kind(Throwable error) {
        if (error instanceof BadRequestException) {
            return ErrorKind.INVALID;
        }
        if (error instanceof CommitStateUnknownException) {
            return ErrorKind.INDETERMINATE;
        }
        if (error instanceof NoSuchTableException) {
            return ErrorKind.MISSING;
        }
        boolean isTransient = error instanceof ServiceFailureException
                || error instanceof ServiceUnavailableException
                || error instanceof CommitFailedException
                || error instanceof UncheckedSQLException
                || error instanceof UncheckedIOException
                || error.getClass() == RESTException.class;
        return isTransient ? ErrorKind.UNAVAILABLE : storeKind(error);
    }

    /** Never MISSING, which callers take for a dropped table, or INTERNAL, which may be blamed on a record. */
    private static @Nullable ErrorKind storeKind(Throwable error) {
        return S3Errors.kindOfCause(error)
                .map(kind -> kind == ErrorKind.DENIED || kind == ErrorKind.INVALID ? kind : ErrorKind.UNAVAILABLE)
                .orElse(null);
    }

    private static String reason(Throwable error) {
        Throwable cause = error.getCause();
        String own = String.valueOf(error.getMessage());
        return cause == null || own.contains(String.valueOf(cause.getMessage()))
                ? own
                : own + " (" + cause.getMessage() + ")";
    }
}
