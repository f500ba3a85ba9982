// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.authorization.AclPermissions;
import io.freshet.broker.authorization.AuthorizerPlugin;
import io.freshet.broker.authorization.PluginPermissions;
import io.freshet.broker.config.AuthorizerSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.MetadataNode;
import io.freshet.server.lifecycle.NodeRuntime;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.metrics.Metrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the authorizer, if there is one, and has it follow the metadata log. */
final class AuthorizerWiring {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizerWiring.class);
    private static final String NOT_STARTED =
            "The authorizer has not started. Check that it can reach the service that holds its rules."
                    + " It cannot load them from this broker, whose listeners open only afterward, regardless of early.start.listeners;"
                    + " see docs/guides/plugins.md";

    private final ServerConfig config;
    private final NodeRuntime runtime;
    private @Nullable AuthorizerPlugin plugin;
    private @Nullable Permissions permissions;
    private @Nullable Permissions ofController;
    private volatile CompletableFuture<?> loaded = CompletableFuture.completedFuture(null);

    AuthorizerWiring(ServerConfig config, NodeRuntime runtime) {
        this.config = config;
        this.runtime = runtime;
    }

    /** Call it first, so that a plugin is closed after everything that uses it. */
    void open(Metrics metrics, OpenedParts opened) {
        AuthorizerSettings settings = config.authorizer().orElse(null);
        if (settings == null || settings.plugin().isEmpty()) {
            permissions = settings == null
                    ? Permissions.ALL
                    : new AclPermissions(
                            settings.toKafka(config.nodeId()), runtime.security()::isSelf, runtime.clock());
            ofController = permissions;
            return;
        }

        plugin = opened.add(
                "authorizer", new AuthorizerPlugin(settings.plugin().get(), config, metrics, runtime.clock()));
        Gauge.builder("freshet.authorizer.failing", plugin, one -> one.isFailing() ? 1 : 0)
                .register(runtime.meters());
        int threads = Math.max(32, 4 * Runtime.getRuntime().availableProcessors());
        permissions = opened.add(
                "authorizer threads", PluginPermissions.ofBroker(plugin, threads, runtime.security()::isSelf));
        ofController = opened.add(
                "controller authorizer threads",
                PluginPermissions.ofController(plugin, threads, settings.superUsers()));
    }

    Permissions permissions() {
        return Objects.requireNonNull(permissions, "the authorizer is not open");
    }

    Permissions ofController() {
        return Objects.requireNonNull(ofController, "the authorizer is not open");
    }

    /** Call it once, before anybody is served. */
    void follow(MetadataNode node) {
        if (plugin != null) {
            loaded = plugin.start(node);
        } else if (permissions instanceof AclPermissions authorizer) {
            CompletableFuture<Void> reported = new CompletableFuture<>();
            node.addListener((delta, image) -> {
                authorizer.onChange(delta, image, node.links());
                reported.complete(null);
            });
            loaded = node.ready().thenCompose(ready -> reported).thenRun(authorizer::loaded);
        }
    }

    void awaitLoaded(Duration timeout) {
        Waiting.forAMoment(Duration.ofSeconds(5), loaded);
        if (plugin != null && !loaded.isDone()) {
            LOG.warn(NOT_STARTED);
        }
        Waiting.get(
                loaded,
                timeout,
                new Waiting.Errors(
                        ErrorKind.UNAVAILABLE,
                        NOT_STARTED,
                        "Interrupted while waiting for the authorizer",
                        FreshetException::of));
    }

    /** Completes when the authorizer has started, with every ACL that was committed when the node started. */
    CompletableFuture<?> loaded() {
        return loaded;
    }
}
