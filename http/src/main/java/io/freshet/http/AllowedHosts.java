// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * The host names under which a listener serves browsers, in addition to {@code localhost} and IP addresses.
 *
 * @param names {@code *} matches every name, and {@code *.example.com} every name in that domain
 * @param isAnonymous whether the listener currently serves data without authentication; must not block
 */
public record AllowedHosts(List<String> names, BooleanSupplier isAnonymous) {
    /** No further names, on a listener without authentication. */
    public static final AllowedHosts LOCAL = new AllowedHosts(List.of(), () -> true);

    public AllowedHosts {
        names = names.stream().map(AllowedHosts::normalize).toList();
    }

    /** @param host the value of a Host header */
    boolean contains(String host) {
        int port = host.lastIndexOf(':');
        String name = normalize(port > host.lastIndexOf(']') ? host.substring(0, port) : host);
        return name.isEmpty()
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || (name.startsWith("[") && NetUtil.isValidIpV6Address(name))
                || names.stream()
                        .anyMatch(allowed ->
                                allowed.startsWith("*") ? name.endsWith(allowed.substring(1)) : name.equals(allowed));
    }

    private static String normalize(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }
}
