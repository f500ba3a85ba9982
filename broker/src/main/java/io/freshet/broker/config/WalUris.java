// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.StoreAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The stores that the configuration gives to WALs. The URIs are written to the metadata and the object store, and contain no credentials.
 *
 * @param s3 the store of the S3 WAL; empty for the cluster's object store
 * @param express the three stores of the express WAL; empty if none is configured
 */
public record WalUris(List<String> s3, List<String> express) {
    private static final Pattern RELATIVE_DIRECTORY = Pattern.compile("(?i)file:(//)?(?!/)");

    /** @throws FreshetException INVALID if a URI is malformed, or the stores are not separate */
    static WalUris of(KafkaSettings kafka, String storageUri) {
        String s3 = kafka.getString(WalKeys.WAL_S3_URI).strip();
        List<String> express = Arrays.stream(kafka.getString(ExpressKeys.URIS).split(",", -1))
                .map(String::strip)
                .filter(uri -> !uri.isEmpty())
                .toList();
        if (!express.isEmpty() && express.size() != WalPlacement.EXPRESS_STORES) {
            throw invalid("The express WAL needs exactly three stores, but " + ExpressKeys.URIS + " lists "
                    + express.size() + ". Set it to three comma-separated URIs, one for each availability zone.");
        }
        WalUris uris = new WalUris(s3.isEmpty() ? List.of() : List.of(s3), express);
        check(WalKeys.WAL_S3_URI, uris.s3, storageUri);
        check(ExpressKeys.URIS, uris.express, storageUri);
        return uris;
    }

    private static void check(String key, List<String> uris, String storageUri) {
        Set<String> names = new HashSet<>();
        for (String uri : uris) {
            StoreAddress store = address(key, uri);
            if (store.endpoint().map(URI::getRawUserInfo).isPresent()) {
                throw invalid(key + " has an endpoint with credentials, which are not allowed in the URI. Use"
                        + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role.");
            }
            if (RELATIVE_DIRECTORY.matcher(uri).lookingAt()) {
                throw invalid(key + " lists the relative directory " + uri + ", which other brokers and the storage"
                        + " tools would not find. Use an absolute path, such as " + store.location());
            }
            if (!names.add(store.name())) {
                throw invalid(key + " lists " + store.name() + " more than once. Use three different stores.");
            }
            StoreAddress main = address(FreshetKeys.STORAGE_URI, storageUri);
            if (overlaps(store, main) || overlaps(main, store)) {
                throw invalid(key + " lists " + store.name() + ", which overlaps the cluster's object store ("
                        + FreshetKeys.STORAGE_URI + "). Use a separate bucket or prefix"
                        + (key.equals(WalKeys.WAL_S3_URI) ? ", or remove " + key + "." : "."));
            }
        }
    }

    private static boolean overlaps(StoreAddress inner, StoreAddress outer) {
        return inner.name().equals(outer.name())
                || (inner.endpoint().equals(outer.endpoint())
                        && ObjectKeys.RESERVED_PREFIXES.stream()
                                .anyMatch(prefix ->
                                        (inner.location() + "/").startsWith(outer.location() + "/" + prefix)));
    }

    private static StoreAddress address(String key, String uri) {
        try {
            return ObjectStores.address(uri);
        } catch (FreshetException e) {
            throw invalid("Invalid " + key + ": " + Secrets.redact(String.valueOf(e.getMessage())));
        }
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    /** A warning if the names of the express WAL's directory buckets show that two of them are in the same zone. */
    public Optional<String> sharedZoneWarning() {
        List<String> zones = express.stream()
                .flatMap(uri -> ObjectStores.address(uri).zoneId().stream())
                .toList();
        return zones.stream()
                .filter(zone -> Collections.frequency(zones, zone) > 1)
                .findFirst()
                .map(zone -> ExpressKeys.URIS + " lists " + Collections.frequency(zones, zone)
                        + " directory buckets in zone " + zone + ", so the loss of that zone can lose acknowledged"
                        + " records. Use one bucket in each of three zones");
    }

    public List<String> all() {
        return Stream.concat(s3.stream(), express.stream()).distinct().toList();
    }
}
