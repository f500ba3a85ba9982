// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The schema registries that topics may use. Without a list, a user who may configure a topic chooses a host that the
 * broker connects to. Two URLs match if their scheme, host, port and path do; credentials are ignored. Immutable.
 */
public final class AllowedRegistries {
    public static final String KEY = "schema.registry.allowed.urls";
    static final String ANY = "*";
    public static final ConfigDef.Validator VALIDATOR = ConfigDef.LambdaValidator.with(
            (name, value) -> of(((List<?>) value).stream().map(String::valueOf).toList()), () -> "* or HTTP(S) URLs");

    private final Set<String> addresses;

    private AllowedRegistries(Set<String> addresses) {
        this.addresses = Set.copyOf(addresses);
    }

    public static AllowedRegistries of(AbstractConfig config) {
        return of(config.getList(KEY));
    }

    /** Throws ConfigException for an invalid entry. The message omits the entry, which may contain a password. */
    public static AllowedRegistries of(List<String> urls) {
        Set<String> addresses = new HashSet<>();
        for (String url : urls) {
            boolean isAny = url.equals(ANY) && urls.size() == 1;
            Optional<URI> parsed = RegistryAddress.httpUrl(url).filter(uri -> uri.getRawUserInfo() == null);
            if (!isAny && parsed.isEmpty()) {
                throw new ConfigException(KEY + " must be * or a list of URLs without credentials, query or fragment,"
                        + " such as https://registry:8081");
            }
            addresses.add(parsed.map(AllowedRegistries::address).orElse(ANY));
        }
        return new AllowedRegistries(addresses);
    }

    /** Why a topic may not use {@code url}; empty if it may, or if the URL is blank. The reason omits the URL. */
    public Optional<String> rejection(String url) {
        return rejection(url, "table.schema.registry");
    }

    /** @param setting the name of the key or option that has the URL */
    public Optional<String> rejection(String url, String setting) {
        if (url.isBlank()) {
            return Optional.empty();
        }
        RegistryAddress registry;
        try {
            registry = RegistryAddress.parse(url);
        } catch (FreshetException e) {
            return Optional.of(setting + " is invalid. " + e.getMessage());
        }
        if (!isAllowed(registry.url())) {
            return Optional.of("The URL in " + setting + " is not listed in the broker's " + KEY
                    + "; use a listed schema registry, or ask an operator to add this one");
        }
        return registry.tokenUrl()
                .filter(tokenUrl -> !isAllowed(tokenUrl))
                .map(tokenUrl -> "The token endpoint in " + setting + " is not listed in the broker's " + KEY
                        + "; ask an operator to add it");
    }

    private boolean isAllowed(URI url) {
        return addresses.contains(ANY) || addresses.contains(address(url));
    }

    private static String address(URI uri) {
        int defaultPort = uri.getScheme().equals("https") ? 443 : 80;
        String path = uri.getRawPath();
        return uri.getScheme() + "://" + uri.getHost().toLowerCase(Locale.ROOT) + ":"
                + (uri.getPort() < 0 ? defaultPort : uri.getPort())
                + (path.endsWith("/") ? path.substring(0, path.length() - 1) : path);
    }
}
