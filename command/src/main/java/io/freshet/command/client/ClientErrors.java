// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.client;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;

/** Turns the errors of Kafka's clients into one line. */
public final class ClientErrors {
    private ClientErrors() {}

    /** As {@link FreshetException#of}, except that a Kafka client that cannot be configured or authenticated is not an internal error. */
    public static FreshetException of(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        if (cause.getClass().getName().startsWith("software.amazon.awssdk.")) { // from Iceberg's S3 client
            return new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot access the object store: " + describe(cause)
                            + "; check this command's AWS credentials, region and endpoint",
                    cause);
        }
        if (cause.getClass().getName().equals("org.apache.iceberg.exceptions.RESTException")
                && cause.getCause() instanceof IOException) {
            return new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot reach the catalog: " + describe(cause) + "; check that it is running, and retry",
                    cause);
        }
        return isOfConfiguration(cause)
                ? new FreshetException(
                        ErrorKind.INVALID, describe(cause) + "; check --bootstrap-server and --command-config", cause)
                : FreshetException.of(error);
    }

    /** The constructors of the clients wrap every failure in a plain KafkaException. */
    private static boolean isOfConfiguration(Throwable error) {
        return error instanceof ConfigException
                || error instanceof AuthenticationException
                || (error.getClass() == KafkaException.class
                        && String.valueOf(error.getMessage()).matches("Failed to (create new|construct) [kK]afka.*"));
    }

    /** The messages of {@code error} and its causes, without repetitions. */
    public static String describe(Throwable error) {
        List<String> messages = new ArrayList<>();
        for (Throwable next = error; next != null; next = next.getCause()) {
            String message = messageOf(next);
            if (!message.isEmpty() && messages.stream().noneMatch(earlier -> earlier.contains(message))) {
                messages.add(message);
            }
        }
        return messages.isEmpty() ? error.toString() : String.join(": ", messages);
    }

    private static String messageOf(Throwable error) {
        String message = error.getMessage();
        if (error instanceof NoSuchFileException) {
            return "the file does not exist";
        }
        if (message == null) {
            return error.getClass().getSimpleName();
        }
        return message.equals(String.valueOf(error.getCause()))
                ? ""
                : message.lines().findFirst().orElse("");
    }
}
