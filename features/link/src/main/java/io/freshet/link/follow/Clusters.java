// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import com.google.re2j.Pattern;
import io.freshet.broker.api.ClientPatterns;
import io.freshet.broker.authorization.AclScopes;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** The two clusters of a link. Thread-safe; methods that return a client or ask the source block. */
final class Clusters implements AutoCloseable {
    private final LinkContext context;
    private @Nullable Admin local;
    private @Nullable Object localBootstrap;

    Clusters(LinkContext context) {
        this.context = context;
    }

    /** INVALID if another cluster responds at the link's address. */
    Admin source(Link link) {
        Admin source = context.sources().admin(link);
        String id;
        try {
            id = Calls.await(source.describeCluster(new DescribeClusterOptions().timeoutMs(Calls.TIMEOUT_MS))
                    .clusterId());
        } catch (FreshetException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot reach the source at " + link.bootstrap()
                            + "; check that it is running, and the link's address and credentials: " + e.getMessage(),
                    e);
        }
        if (!link.sourceClusterId().equals(id)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The cluster at " + link.bootstrap() + " has the ID " + id
                            + ", but link " + link.name() + " was created for " + link.sourceClusterId()
                            + ". Restore the address, or create a new link for this cluster.");
        }
        return source;
    }

    synchronized Admin local() {
        Map<String, Object> settings =
                new HashMap<>(context.broker().cluster().clientSettings().get());
        Object bootstrap = settings.get("bootstrap.servers");
        if (local == null || !Objects.equals(bootstrap, localBootstrap)) {
            close();
            settings.put("client.id", AclScopes.LINK_CLIENT_ID);
            settings.put("request.timeout.ms", Calls.TIMEOUT_MS);
            settings.put("default.api.timeout.ms", Calls.TIMEOUT_MS);
            local = Admin.create(settings);
            localBootstrap = bootstrap;
        }
        return local;
    }

    /** 0 if this cluster has no such topic. */
    int localPartitions(String topic) {
        TopicImage image = context.broker().metadata().image().topics().getTopic(topic);
        return image == null ? 0 : image.partitions().size();
    }

    /** Empty if the source has no topic IDs. */
    static String idOf(TopicDescription topic) {
        return topic.topicId() == null || topic.topicId().equals(Uuid.ZERO_UUID)
                ? ""
                : topic.topicId().toString();
    }

    static boolean isSameTopic(LinkedTopic linked, TopicDescription atSource) {
        String id = idOf(atSource);
        return id.isEmpty() || linked.sourceTopicId().isEmpty() || id.equals(linked.sourceTopicId());
    }

    static Predicate<String> matcher(List<String> patterns) {
        patterns.forEach(ClientPatterns::check);
        List<Pattern> compiled = patterns.stream().map(Pattern::compile).toList();
        return name -> compiled.stream().anyMatch(pattern -> pattern.matches(name));
    }

    /** Closes the client of this cluster; the next use opens another. */
    @Override
    public synchronized void close() {
        if (local != null) {
            local.close(Duration.ZERO);
            local = null;
        }
    }
}
