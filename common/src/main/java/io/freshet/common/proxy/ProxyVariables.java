// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.proxy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the proxy for all connections, from Java's properties and from environment variables in upper or lower case. */
public final class ProxyVariables {
    private static final String IPV4 = "(?:[0-9]{1,3}\\.){3}[0-9]{1,3}";
    private static final Pattern RANGE = Pattern.compile("(" + IPV4 + ")/([12]?[0-9]|3[012])");

    private ProxyVariables() {}

    /** Returns null for a direct connection. */
    public static @Nullable HttpProxy proxyFor(
            String scheme, String host, Map<String, String> environment, Properties properties) {
        if (isExcluded(host, value(environment, "NO_PROXY") + "," + properties.getProperty("http.nonProxyHosts", ""))) {
            return null;
        }
        for (String protocol : scheme.equals("https") ? List.of("https", "http") : List.of("http")) {
            HttpProxy proxy = ofProtocol(protocol, environment, properties);
            if (proxy != null) {
                return proxy;
            }
        }
        return null;
    }

    /** The end of the advice for a failed connection; empty without proxy settings. */
    public static String advice() {
        return isAnySet(System.getenv(), System.getProperties())
                ? "; a proxy is configured, so fix it, or add the host to NO_PROXY to connect directly"
                : "";
    }

    static boolean isAnySet(Map<String, String> environment, Properties properties) {
        return !(value(environment, "HTTP_PROXY") + value(environment, "HTTPS_PROXY")).isEmpty()
                || properties.containsKey("http.proxyHost")
                || properties.containsKey("https.proxyHost");
    }

    /** The AWS SDK uses the settings for HTTP with both schemes, and its exclusions do not cover subdomains. */
    static @Nullable HttpProxy ofAwsSdk(String host, Map<String, String> environment, Properties properties) {
        return entries(properties.getProperty("http.nonProxyHosts", value(environment, "NO_PROXY")))
                        .anyMatch(entry -> matches(host, entry))
                ? null
                : ofProtocol("http", environment, properties);
    }

    static @Nullable HttpProxy ofHttpsVariable(String host, Map<String, String> environment) {
        return isExcluded(host, value(environment, "NO_PROXY"))
                ? null
                : ofProtocol("https", environment, new Properties());
    }

    private static @Nullable HttpProxy ofProtocol(
            String protocol, Map<String, String> environment, Properties properties) {
        if (!properties.getProperty(protocol + ".proxyHost", "").isBlank()) {
            return ofProperties(protocol, properties);
        }
        String variable = protocol.toUpperCase(Locale.ROOT) + "_PROXY";
        return value(environment, variable).isEmpty()
                ? null
                : ofVariable(variable, value(environment, variable), properties);
    }

    private static @Nullable HttpProxy ofProperties(String protocol, Properties properties) {
        String port = properties.getProperty(protocol + ".proxyPort", protocol.equals("https") ? "443" : "80");
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65_535) {
            onUnusable(protocol + ".proxyHost", "its port is '" + port + "'; use a port number", properties);
            return null;
        }
        return new HttpProxy(
                properties.getProperty(protocol + ".proxyHost", ""),
                Integer.parseInt(port),
                properties.getProperty(protocol + ".proxyUser"),
                properties.getProperty(protocol + ".proxyPassword"));
    }

    private static @Nullable HttpProxy ofVariable(String name, String proxy, Properties properties) {
        try {
            URI url = URI.create(proxy.contains("://") ? proxy : "http://" + proxy);
            if (url.getHost() != null && url.getScheme().equals("http")) {
                String[] user = url.getUserInfo() == null
                        ? new String[0]
                        : url.getUserInfo().split(":", 2);
                return new HttpProxy(
                        url.getHost(),
                        url.getPort() < 0 ? 80 : url.getPort(),
                        user.length > 0 ? user[0] : null,
                        user.length > 1 ? user[1] : null);
            }
        } catch (IllegalArgumentException e) {
            // Reported below, without the value, which can contain a password.
        }
        onUnusable(name, "it is not of the form http://HOST:PORT or http://USER:PASSWORD@HOST:PORT", properties);
        return null;
    }

    /** Earlier releases ignored such a value, which may be meant for other programs. */
    private static void onUnusable(String name, String reason, Properties properties) {
        if (ProxyFallback.isForbidden(properties)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Cannot use " + name + " because " + reason + ". Correct it, or remove it");
        }
        ProxyFallback.report("Ignoring " + name + " because " + reason);
    }

    private static boolean isExcluded(String host, String exclusions) {
        return entries(exclusions)
                .anyMatch(entry ->
                        ("." + host.toLowerCase(Locale.ROOT)).endsWith("." + entry.replaceFirst("^\\*?\\.", ""))
                                || matches(host, entry));
    }

    /** The forms of {@code NO_PROXY} that earlier releases ignored: a host with a port, and a range such as 10.0.0.0/8. */
    static boolean isAddressExcluded(String host, int port, Map<String, String> environment) {
        String suffix = ":" + port;
        return entries(value(environment, "NO_PROXY"))
                .anyMatch(entry -> entry.endsWith(suffix)
                        ? isExcluded(host, entry.substring(0, entry.length() - suffix.length()))
                        : isInRange(host, entry));
    }

    /** A name is not resolved, because only the proxy may be able to. */
    private static boolean isInRange(String host, String entry) {
        Matcher range = RANGE.matcher(entry);
        return range.matches()
                && host.matches(IPV4)
                && (bitsOf(host) ^ bitsOf(range.group(1))) >> (32 - Integer.parseInt(range.group(2))) == 0;
    }

    private static long bitsOf(String address) {
        return Pattern.compile("\\.")
                .splitAsStream(address)
                .mapToLong(Long::parseLong)
                .reduce(0, (bits, next) -> (bits << 8) | next);
    }

    private static Stream<String> entries(String exclusions) {
        return Arrays.stream(exclusions.toLowerCase(Locale.ROOT).split("[,|\\s]+"))
                .filter(entry -> !entry.isEmpty());
    }

    private static boolean matches(String host, String entry) {
        return host.matches("(?i)" + Pattern.quote(entry).replace("*", "\\E.*\\Q"));
    }

    private static String value(Map<String, String> environment, String name) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toLowerCase(Locale.ROOT), ""))
                .strip();
    }
}
