// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.health.Problem;
import io.freshet.metadata.MetadataNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if a cluster has several brokers, but the default WAL of some of them cannot fail over. Thread-safe. */
public final class FailoverWarning {
    /** What to do about a WAL that cannot fail over. */
    public static final String ADVICE =
            "For automatic failover, use the replicated WAL (wal.lanes=replicated,s3 and wal.lane=replicated, with three or more voters and freshet.version 6) or the S3 WAL (wal.lanes=s3 and wal.lane=s3), or set wal.takeover.path; see docs/get-started/choosing-a-wal.md";

    private static final Logger LOG = LoggerFactory.getLogger(FailoverWarning.class);

    private final ServerConfig config;
    private final MetadataNode metadata;

    public FailoverWarning(ServerConfig config, MetadataNode metadata) {
        this.config = config;
        this.metadata = metadata;
    }

    /** Logs the warning once: at startup, or when a second broker registers. */
    public void logWhenItApplies() {
        AtomicBoolean isLogged = new AtomicBoolean();
        metadata.addListener((delta, image) -> {
            if (delta.clusterDelta() != null && !isLogged.get()) {
                text().ifPresent(text -> {
                    isLogged.set(true);
                    LOG.warn("{}. {}", text, ADVICE);
                });
            }
        });
    }

    public List<Problem> problems() {
        return text().map(text -> Problem.note("failover", "", text, ADVICE)).stream()
                .toList();
    }

    private Optional<String> text() {
        Set<Integer> registered = metadata.image().cluster().brokers().keySet();
        if (registered.size() < 2 || config.walPathOf(config.nodeId()).isPresent()) {
            return Optional.empty();
        }
        List<String> ids = metadata.manifests().members().stream()
                .filter(member -> registered.contains(member.brokerId())
                        && member.walLanes().indexOf(WalKeys.BLOCK) == 0)
                .map(member -> Integer.toString(member.brokerId()))
                .toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of("The block WAL of " + (ids.size() == 1 ? "broker " : "brokers ") + String.join(", ", ids)
                        + " cannot fail over: after a crash, its partitions are offline until that broker returns");
    }
}
