// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import static io.freshet.link.source.Sources.messages;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.source.AllowedTargets;
import io.freshet.link.source.SourceSettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/** Verifies the address and settings of a source before they are stored. It blocks. */
final class SourceProbe {
    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]{1,253}|\\[[\\w:.%]{2,64}]):\\d{1,5}");
    private static final int MAX_ADDRESSES = 32;
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int TIMEOUT_MS = 20_000;
    private static final int MAX_API_VERSIONS_BYTES = 1 << 20;

    private SourceProbe() {}

    /** Without spaces, quotes and listener names. The error does not quote the text, which may hold a password. */
    static String normalize(String bootstrap) {
        List<String> addresses = Arrays.stream(bootstrap.split("[,\\s\"']+", -1))
                .filter(address -> !address.isEmpty())
                .map(address -> address.replaceFirst("^\\w+://", ""))
                .toList();
        if (addresses.isEmpty()
                || addresses.size() > MAX_ADDRESSES
                || !addresses.stream()
                        .allMatch(address -> ADDRESS.matcher(address).matches() && Utils.getPort(address) <= 0xFFFF)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--source must be HOST:PORT, or up to " + MAX_ADDRESSES + " of them separated by commas");
        }
        return String.join(",", addresses);
    }

    /** Connects, authenticates and returns the source's cluster ID. */
    static String clusterId(String link, String bootstrap, SourceSettings settings) {
        AllowedTargets.check(settings, bootstrap);
        requireKafka(bootstrap, settings.usesTls());
        Admin admin;
        try {
            admin = Admin.create(settings.forClient(link, bootstrap));
        } catch (KafkaException e) {
            throw new FreshetException(ErrorKind.INVALID, "Cannot use the settings of --source-config: " + messages(e));
        }
        try {
            String id = admin.describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS))
                    .clusterId()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            if (id == null) {
                throw new KafkaException("it has no cluster ID");
            }
            return id;
        } catch (RuntimeException e) {
            Throwable cause = FreshetException.unwrap(e);
            throw cause instanceof AuthenticationException
                    ? new FreshetException(
                            ErrorKind.DENIED,
                            "Cannot authenticate with the source at " + bootstrap + ": " + messages(cause)
                                    + "; check the credentials and certificates in --source-config")
                    : new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "Cannot describe the source at " + bootstrap + ": " + messages(cause)
                                    + "; check that --source-config has the security.protocol of that listener, and that Freshet's brokers can reach the addresses that the source advertises");
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Kafka's client would take the first bytes of a TLS or HTTP response for a size, and allocate hundreds of megabytes in this broker. */
    private static void requireKafka(String bootstrap, boolean usesTls) {
        List<String> failures = new ArrayList<>();
        List<String> addresses = List.of(bootstrap.split(","));
        for (String address : addresses) {
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), CONNECT_TIMEOUT_MS);
                socket.setSoTimeout(TIMEOUT_MS);
                if (!usesTls && !speaksKafka(socket)) {
                    throw new FreshetException(
                            ErrorKind.INVALID,
                            address
                                    + " is not a Kafka listener without TLS. Check the port, or set security.protocol to SSL or SASL_SSL in --source-config");
                }
            } catch (IOException e) {
                failures.add(address + " (" + e + ")");
            }
        }
        if (failures.size() == addresses.size()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The broker cannot connect to the source at " + String.join(", ", failures)
                            + "; check --source and the network between the clusters");
        }
    }

    private static boolean speaksKafka(Socket socket) {
        // ApiVersions version 0: size, API key, version, correlation ID, no client ID.
        ByteBuffer request = ByteBuffer.allocate(14)
                .putInt(10)
                .putShort(ApiKeys.API_VERSIONS.id)
                .putShort((short) 0)
                .putInt(0)
                .putShort((short) -1);
        try {
            socket.getOutputStream().write(request.array());
            int size = new DataInputStream(socket.getInputStream()).readInt();
            return size > 0 && size <= MAX_API_VERSIONS_BYTES;
        } catch (IOException e) {
            return false;
        }
    }
}
