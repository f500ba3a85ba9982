// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.TextFiles;
import io.freshet.recovery.AutoFormat;
import io.freshet.recovery.AutoFormat.RestoreMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code freshet server}, and the configuration that results from them. */
final class ServerOptions {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The node's server.properties file. Optional with --from-env.")
    @Nullable
    Path file;

    @Option(
            names = "--override",
            paramLabel = "key=value",
            description = "Override a property of the file or the environment. May be specified more than once.")
    Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--from-env",
            description = "Read properties from KAFKA_*, KAFKA_CFG_* and FRESHET_* variables, which override the file.")
    boolean fromEnvironment;

    @Option(
            names = "--node-id-from-hostname",
            paramLabel = "OFFSET",
            description = "Set node.id to the number at the end of the host name plus OFFSET.")
    @Nullable
    Integer nodeIdOffset;

    @Option(
            names = "--format-if-empty",
            description = "Format an empty metadata directory, either for a new cluster or to join the existing one.")
    boolean formatIfEmpty;

    @Option(
            names = "--restore-from-mirror",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|accept-loss|false",
            description = "With --format-if-empty, restore the cluster from the metadata mirror if all voters start on"
                    + " empty directories with this option.")
    @Nullable
    String restore;

    /** @throws FreshetException INVALID, with the variables that set the keys in the message */
    ServerConfig config(ServerEnvironment environment, ImageConventions images) {
        Map<String, String> values = new TreeMap<>(file == null ? Map.of() : TextFiles.readProperties(file));
        List<String> otherValues = new ArrayList<>(values.values());
        otherValues.addAll(overrides.values());
        Map<String, String> variables = fromEnvironment ? environment.variablesByKey(otherValues) : Map.of();
        variables.forEach((key, name) -> values.put(key, environment.setting(name)));
        if (variables.containsKey("broker.rack")) {
            values.remove("broker.rack", ""); // from a zone label that the pod does not have
        }
        if (nodeIdOffset != null) {
            values.put("node.id", Integer.toString(environment.nodeId(nodeIdOffset)));
        }
        values.putAll(overrides);
        try {
            ServerConfig config = complete(values, images);
            if (ServerEnvironment.hasBitnamiListeners(variables)) {
                ImageConventions.requireExplicitClientAuth(config);
            }
            return config;
        } catch (FreshetException e) {
            String message = String.valueOf(e.getMessage());
            List<String> sources = variables.entrySet().stream()
                    .filter(variable -> message.contains("'" + variable.getKey() + "' "))
                    .map(Map.Entry::getValue)
                    .toList();
            throw sources.isEmpty()
                    ? e
                    : new FreshetException(e.kind(), message + " (set by " + String.join(", ", sources) + ")", e);
        }
    }

    private ServerConfig complete(Map<String, String> values, ImageConventions images) {
        images.resolveSecrets(values);
        Map<String, Integer> secondPorts = Map.of();
        if (file == null) {
            images.rejectMountedFile();
            ImageConventions.rejectUnlistedNodes(values);
            secondPorts = ServerDefaults.addForContainer(values);
        }
        if (formatIfEmpty) {
            ServerDefaults.addAutoJoin(values);
            values.putIfAbsent(WalKeys.WAL_REPLICA_ENABLE, "false"); // the directory may be ephemeral
        }
        return ServerConfig.forThisProcess(values).withSecondPorts(secondPorts);
    }

    /** Empty without {@code --format-if-empty}. */
    Optional<AutoFormat.Options> formatting(ServerEnvironment environment) {
        RestoreMode mode = restoreMode(
                restore != null ? restore : fromEnvironment ? environment.value(ServerEnvironment.RESTORE) : "");
        if (!formatIfEmpty && mode != RestoreMode.OFF) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--restore-from-mirror (" + ServerEnvironment.RESTORE + ") requires --format-if-empty");
        }
        return formatIfEmpty
                ? Optional.of(
                        new AutoFormat.Options(fromEnvironment ? environment.clusterId() : Optional.empty(), mode))
                : Optional.empty();
    }

    private static RestoreMode restoreMode(String value) {
        return switch (value.replaceAll("[\"'\\s]", "").replace('_', '-').toLowerCase(Locale.ROOT)) {
            case "", "false" -> RestoreMode.OFF;
            case "true" -> RestoreMode.ON;
            case "accept-loss" -> RestoreMode.ACCEPT_LOSS;
            default ->
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Invalid value '" + value + "' for --restore-from-mirror (" + ServerEnvironment.RESTORE
                                + "); use true, accept-loss or false");
        };
    }
}
