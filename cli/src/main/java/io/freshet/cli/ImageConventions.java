// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Applies or rejects what the Apache, Confluent and Bitnami images do besides copying variables into a file. Immutable. */
final class ImageConventions {
    private static final String SECRETS = "etc/kafka/secrets";
    private static final List<String> MOUNTED_FILES = List.of(
            "mnt/shared/config/server.properties",
            "bitnami/kafka/config/server.properties",
            "opt/bitnami/kafka/config/server.properties");

    private final Path root;

    /** @param root the root of the file system */
    ImageConventions(Path root) {
        this.root = root;
    }

    /** Without the file, the node would start with the defaults: alone and without authentication. */
    void rejectMountedFile() {
        for (String name : MOUNTED_FILES) {
            Path file = root.resolve(name);
            if (Files.exists(file)) {
                throw invalid(file + " is not read automatically. Pass the arguments 'server " + file
                        + " --from-env --format-if-empty', or remove the file");
            }
        }
    }

    /** Replaces the names of files in /etc/kafka/secrets with Kafka's keys, unless these are set. */
    void resolveSecrets(Map<String, String> values) {
        resolveStore(values, "ssl.keystore", List.of("ssl.keystore", "ssl.key"));
        resolveStore(values, "ssl.truststore", List.of("ssl.truststore"));
    }

    private void resolveStore(Map<String, String> values, String store, List<String> passwordPrefixes) {
        String name = values.remove(store + ".filename");
        if (name != null && !name.isBlank()) {
            values.putIfAbsent(store + ".location", secret(name).toString());
        }
        String location = values.getOrDefault(store + ".location", "");
        if (!location.startsWith(root.resolve(SECRETS).toString()) || !Files.exists(Path.of(location))) {
            return; // a listener that needs a missing store reports it
        }
        for (String prefix : passwordPrefixes) {
            String key = prefix + ".credentials";
            String file = values.remove(key);
            if (file != null && !file.isBlank()) {
                values.computeIfAbsent(prefix + ".password", absent -> readPassword(key, secret(file)));
            }
        }
    }

    private Path secret(String name) {
        return Path.of(root.resolve(SECRETS).toString(), name.strip());
    }

    private String readPassword(String key, Path file) {
        try {
            return Files.readString(file).replace("\uFEFF", "").strip();
        } catch (IOException e) {
            // Neither the name nor the cause is reported, because the value may be the password itself.
            throw invalid("'" + key + "' must be the name of a readable file in " + root.resolve(SECRETS)
                    + " that contains the password");
        }
    }

    /**
     * Rejects settings of a cluster whose other nodes this node would not find. A formatted directory already belongs to a
     * cluster, so its node keeps starting.
     */
    static void rejectUnlistedNodes(Map<String, String> values) {
        String quorum = values.getOrDefault(ServerDefaults.VOTERS, "").isBlank()
                ? values.getOrDefault(ServerDefaults.BOOTSTRAP, "")
                : values.getOrDefault(ServerDefaults.VOTERS, "");
        boolean needsZooKeeper = !values.getOrDefault("zookeeper.connect", "").isBlank()
                && (quorum.isBlank() || !values.containsKey(ServerDefaults.ROLES));
        boolean lacksVoters = count(values.getOrDefault("initial.controllers", "")) > count(quorum)
                && ServerDefaults.mayBeController(values);
        if ((!needsZooKeeper && !lacksVoters) || MetadataFormat.isFormatted(ServerDefaults.metadataDirectory(values))) {
            return;
        }
        throw invalid(
                needsZooKeeper
                        ? "'zookeeper.connect' is set, but Freshet does not use ZooKeeper, so each broker would create a"
                                + " cluster of its own. For a single broker, remove the setting. For several brokers, replace"
                                + " it with process.roles, node.id, controller.quorum.bootstrap.servers and storage.uri, as in"
                                + " deploy/compose/compose.yaml"
                        : "'initial.controllers' has no effect, so each controller would create a cluster of its own."
                                + " List all voters in controller.quorum.bootstrap.servers");
    }

    private static int count(String list) {
        return list.split(",", -1).length;
    }

    /** Bitnami's image requires client certificates on SSL listeners by default, and Kafka does not. */
    static void requireExplicitClientAuth(ServerConfig config) {
        Stream.concat(config.clientListeners().stream(), config.quorum().listeners().stream())
                .filter(endpoint -> endpoint.securityProtocol() == SecurityProtocol.SSL)
                .map(endpoint -> endpoint.listener().toLowerCase(Locale.ROOT))
                .filter(name -> Stream.of("ssl.client.auth", "listener.name." + name + ".ssl.client.auth")
                        .noneMatch(config.values()::containsKey))
                .findFirst()
                .ifPresent(name -> {
                    throw invalid("The listener " + name.toUpperCase(Locale.ROOT) + " would accept clients without a"
                            + " certificate, which Bitnami's image rejects by default. Set KAFKA_CFG_SSL_CLIENT_AUTH to"
                            + " required or none");
                });
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
