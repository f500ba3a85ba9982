// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.file.FileDriver;
import io.freshet.objectstore.file.FileSettings;
import io.freshet.objectstore.memory.MemoryDriver;
import io.freshet.objectstore.metrics.MeteredDriver;
import io.freshet.objectstore.metrics.RequestMeter;
import io.freshet.objectstore.retry.Retries;
import io.freshet.objectstore.retry.RetryPolicy;
import io.freshet.objectstore.retry.RetryingObjectStore;
import io.freshet.objectstore.s3.Encryption;
import io.freshet.objectstore.s3.S3Driver;
import io.freshet.objectstore.s3.S3Settings;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The factory for all object stores. A URI identifies a store:
 *
 * <ul>
 *   <li>{@code file:///path} or {@code file://relative/path}, as it is or with %-escapes, with {@code threads} (8), {@code readThreads} (one per processor, 2 to 4),
 *       {@code openFiles} (256), {@code pace} (true: large writes and deletions pause for a WAL on the same disk) and
 *       {@code direct} (true: objects of 1 MiB and more go past the page cache);
 *   <li>{@code s3://bucket/prefix}, with {@code endpoint} (AWS), {@code region} (SDK's chain; us-east-1 with an endpoint),
 *       {@code pathStyle} (false), {@code prefix} (instead of the path), {@code checksum} (when_required or when_supported), {@code client} (lean or sdk),
 *       {@code maxConcurrency} (eight per processor, 64 to 256, for reads and as many for all else), {@code attemptTimeoutMs} (10000, besides a second for every MiB),
 *       {@code partSizeMiB} (64; bodies above two parts go up in parts), {@code partConcurrency} (4), {@code encryption} (what
 *       the bucket does; AES256, aws:kms, aws:kms:dsse) and {@code kmsKey} (the account's own). Credentials
 *       come from the AWS profile in {@code profile} or the SDK's default chain, never from the URI;
 *   <li>{@code gs://bucket/prefix} and {@code abfss://container@account.dfs.core.windows.net/prefix}, with {@code endpoint},
 *       {@code maxConcurrency} and {@code attemptTimeoutMs}. Credentials come from the environment, selected by {@code profile};
 *   <li>{@code memory:name}, empty each time it is opened.
 * </ul>
 *
 * <p>All take {@code maxAttempts} (6): the maximum attempts for a request that fails with a retriable kind.
 */
public final class ObjectStores {
    private static final Set<String> COMMON_PARAMETERS = Set.of("maxAttempts");
    private static final Set<String> FILE_PARAMETERS = Set.of("threads", "readThreads", "openFiles", "direct", "pace");
    private static final Set<String> S3_PARAMETERS = Set.of(
            "endpoint",
            "region",
            "pathStyle",
            "prefix",
            "profile",
            "checksum",
            "client",
            "maxConcurrency",
            "attemptTimeoutMs",
            "partSizeMiB",
            "partConcurrency",
            "encryption",
            "kmsKey");
    private static final String BUCKETS_ENCRYPTION = "bucket";

    private ObjectStores() {}

    /**
     * Opens the store that {@code uri} names; INVALID if it is malformed. Nothing is written yet, not even a
     * file store's directory, and nothing sent: prove the store with {@link StoreProbe}. The caller closes the store before the scheduler.
     */
    public static ObjectStore open(
            String uri, MeterRegistry meters, Clock clock, Scheduler scheduler, Randomness randomness) {
        return open(uri, System.getenv(), meters, clock, scheduler, randomness);
    }

    /** The same, with other environment variables for the credentials and the proxy of a Google or Azure store. */
    public static ObjectStore open(
            String uri,
            Map<String, String> environment,
            MeterRegistry meters,
            Clock clock,
            Scheduler scheduler,
            Randomness randomness) {
        StoreUri parsed = StoreUri.parse(uri);
        RequestMeter meter = new RequestMeter(meters, clock);
        RetryPolicy policy = policyOf(parsed, RetryPolicy.STANDARD);
        Retries retries = new Retries(policy, scheduler, randomness, meter);
        return new RetryingObjectStore(
                new MeteredDriver(driver(parsed, environment, retries, meter, clock), meter), retries, randomness);
    }

    /** Opens a store in the background once {@code prerequisite} has succeeded. Until then, each request runs it again. */
    public static ObjectStore openAfter(
            Runnable prerequisite,
            String uri,
            MeterRegistry meters,
            Clock clock,
            Scheduler scheduler,
            Randomness randomness) {
        StoreUri parsed = StoreUri.parse(uri);
        RequestMeter meter = new RequestMeter(meters, clock);
        Retries retries = new Retries(policyOf(parsed, RetryPolicy.STANDARD), scheduler, randomness, meter);
        StoreDriver driver = new DetachedDriver(address(uri).name(), false, () -> {
            prerequisite.run();
            return driver(parsed, System.getenv(), retries, meter, clock);
        });
        return new RetryingObjectStore(new MeteredDriver(driver, meter), retries, randomness);
    }

    /**
     * Opens a store for WAL slots without blocking. Its defaults are {@code attemptTimeoutMs=2000}, {@code maxAttempts=3} and {@code
     * pace=false}, and its metrics are {@code freshet.wal.store.*}.
     */
    static ObjectStore openForWal(
            String uri, MeterRegistry meters, Clock clock, Scheduler scheduler, Randomness randomness) {
        StoreUri given = StoreUri.parse(uri);
        StoreUri parsed = switch (given.scheme()) {
            case "file" -> given.withDefault("pace", "false");
            case "s3", StoreUri.GOOGLE, StoreUri.AZURE -> given.withDefault("attemptTimeoutMs", "2000");
            default -> given;
        };
        String name = address(uri).name();
        RequestMeter meter = RequestMeter.ofWalStore(meters, clock, name);
        Retries retries = new Retries(policyOf(parsed, RetryPolicy.FAST), scheduler, randomness, meter);
        boolean readsEnds = parsed.scheme().equals("s3") || parsed.scheme().equals(StoreUri.GOOGLE);
        StoreDriver driver = new DetachedDriver(name, readsEnds, () -> walDriver(parsed, retries, meter, clock));
        return new RetryingObjectStore(new MeteredDriver(driver, meter), retries, randomness);
    }

    /** A directory that cannot be opened is an unavailable store, which must not stop a broker that has two others. */
    private static StoreDriver walDriver(StoreUri parsed, Retries retries, RequestMeter meter, Clock clock) {
        try {
            return driver(parsed, System.getenv(), retries, meter, clock);
        } catch (FreshetException e) {
            throw parsed.scheme().equals("file")
                    ? new FreshetException(ErrorKind.UNAVAILABLE, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private static StoreDriver driver(
            StoreUri parsed, Map<String, String> environment, Retries retries, RequestMeter meter, Clock clock) {
        return switch (parsed.scheme()) {
            case "file" -> FileDriver.open(fileSettings(parsed), clock);
            case "s3" -> S3Driver.open(s3Settings(parsed), parsed.text("profile"), retries, meter);
            case StoreUri.GOOGLE, StoreUri.AZURE -> new CloudUri(parsed).open(environment, retries, meter, clock);
            default -> new MemoryDriver(memoryName(parsed), clock);
        };
    }

    /** Where other programs find the objects of the store that {@code uri} names; INVALID if it is malformed. */
    public static StoreAddress address(String uri) {
        StoreUri parsed = StoreUri.parse(uri);
        policyOf(parsed, RetryPolicy.STANDARD);
        return switch (parsed.scheme()) {
            case "file" ->
                StoreAddress.of(
                        "file://" + fileSettings(parsed).root().toAbsolutePath().normalize());
            case "s3" -> s3Settings(parsed).address();
            case StoreUri.GOOGLE, StoreUri.AZURE -> new CloudUri(parsed).address();
            default -> StoreAddress.of(parsed.scheme() + "://" + memoryName(parsed));
        };
    }

    /** A store over a driver made by the caller, for tests and simulation: metered, retried, settled like any other. */
    public static ObjectStore over(
            StoreDriver ownedDriver,
            RetryPolicy policy,
            MeterRegistry meters,
            Clock clock,
            Scheduler scheduler,
            Randomness randomness) {
        RequestMeter meter = new RequestMeter(meters, clock);
        Retries retries = new Retries(policy, scheduler, randomness, meter);
        return new RetryingObjectStore(new MeteredDriver(ownedDriver, meter), retries, randomness);
    }

    private static RetryPolicy policyOf(StoreUri uri, RetryPolicy standard) {
        int attempts = uri.number("maxAttempts", standard.maxAttempts(), 1, 100);
        return new RetryPolicy(attempts, standard.firstDelayMs(), standard.maxDelayMs());
    }

    static FileSettings fileSettings(StoreUri uri) {
        uri.requireOnly(with(FILE_PARAMETERS));
        if (uri.target().isEmpty()) {
            throw StoreUri.invalid("Object store URI has no directory; use file:///absolute/path or file://relative");
        }
        return new FileSettings(
                DirectoryUri.directory(uri.target()),
                uri.number("threads", 8, 1, 256),
                uri.number("readThreads", readThreads(), 1, 256),
                uri.number("openFiles", 256, 1, 100_000),
                uri.flag("direct", true),
                uri.flag("pace", true));
    }

    /** Reads verify what they bring: more threads than processors would take turns with the rest of the process. */
    private static int readThreads() {
        return Math.max(2, Math.min(4, Runtime.getRuntime().availableProcessors()));
    }

    /** On a large machine, WAL slots must not wait behind uploads. A small one could not afford as many TLS handshakes at once. */
    static int connections(int processors) {
        return Math.max(64, Math.min(256, 8 * processors));
    }

    static int maxConnections(StoreUri uri) {
        return uri.number("maxConcurrency", connections(Runtime.getRuntime().availableProcessors()), 1, 10_000);
    }

    static int attemptTimeoutMs(StoreUri uri) {
        return uri.number("attemptTimeoutMs", 10_000, 100, 600_000);
    }

    static S3Settings s3Settings(StoreUri uri) {
        if (uri.target().indexOf('@') >= 0) {
            throw StoreUri.invalid("Object store URI contains '@' before its parameters; " + uri.credentialsAdvice());
        }
        uri.requireOnly(with(S3_PARAMETERS));
        String[] parts = uri.target().split("/", 2);
        String bucket = parts[0];
        if (!bucket.matches("[A-Za-z0-9._-]{1,255}")) {
            throw StoreUri.invalid("Object store URI has an invalid bucket name '" + bucket
                    + "'; use s3://BUCKET or s3://BUCKET/PREFIX");
        }
        Optional<String> path = parts.length < 2 || parts[1].isEmpty() ? Optional.empty() : Optional.of(parts[1]);
        if (path.isPresent() && uri.text("prefix").isPresent()) {
            throw StoreUri.invalid("Object store URI has both a path and prefix=…; remove one of them");
        }
        return new S3Settings(
                bucket,
                path.or(() -> uri.text("prefix")).map(StoreUri::keyPrefix).orElse(""),
                uri.endpoint("endpoint").orElse((URI) null),
                uri.text("region").orElse((String) null),
                uri.flag("pathStyle", false),
                "when_supported"
                        .equals(uri.choice("checksum", "when_required", List.of("when_required", "when_supported"))),
                maxConnections(uri),
                attemptTimeoutMs(uri),
                (long) uri.number("partSizeMiB", 64, 5, 1024) << 20,
                uri.number("partConcurrency", 4, 1, 64),
                encryption(uri),
                uri.choice("client", "lean", List.of("lean", "sdk")).equals("sdk"));
    }

    private static Encryption encryption(StoreUri uri) {
        String algorithm = uri.choice(
                "encryption",
                BUCKETS_ENCRYPTION,
                List.of(BUCKETS_ENCRYPTION, Encryption.S3, Encryption.KMS, Encryption.KMS_TWICE));
        Optional<String> key = uri.text("kmsKey");
        if (key.isPresent() && !algorithm.startsWith(Encryption.KMS)) {
            throw StoreUri.invalid("Object store parameter kmsKey has no effect with encryption=" + algorithm
                    + "; set encryption=" + Encryption.KMS);
        }
        return algorithm.equals(BUCKETS_ENCRYPTION)
                ? Encryption.OF_BUCKET
                : new Encryption(algorithm, key.orElse((String) null));
    }

    private static String memoryName(StoreUri uri) {
        uri.requireOnly(with(Set.of()));
        return uri.target();
    }

    private static Set<String> with(Set<String> own) {
        Set<String> all = new TreeSet<>(own);
        all.addAll(COMMON_PARAMETERS);
        return all;
    }
}
