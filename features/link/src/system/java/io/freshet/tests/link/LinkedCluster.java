// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.command.local.LocalZones;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import io.freshet.metadata.MetadataNode;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;

/** Freshet brokers in this process, with direct access to the stored links. Used by one thread. */
public final class LinkedCluster implements AutoCloseable {
    public static final String LINK = "old";

    public final EmbeddedCluster brokers;

    public LinkedCluster(Path directory, int size, Map<String, String> overrides) {
        brokers = new EmbeddedCluster(directory, size, overrides);
    }

    public LinkedCluster(Path directory, int size, Map<String, String> overrides, LocalZones zones) {
        brokers = new EmbeddedCluster(directory, size, overrides, zones);
    }

    public String bootstrap() {
        return brokers.bootstrap();
    }

    public Admin admin() {
        return brokers.admin;
    }

    /** The links as broker 1 has applied them. */
    public LinkStore store() throws ReflectiveOperationException {
        return new LinkStore(metadata());
    }

    /** Moves this cluster's producer IDs above those of a new source, as {@code freshet link create} does. */
    public void separateProducerIds() throws Exception {
        metadata().controller().skipProducerIds(0).get();
    }

    private MetadataNode metadata() throws ReflectiveOperationException {
        return (MetadataNode) field(field(brokers.server(1), "wired"), "metadata");
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Stores the link {@link #LINK} without the checks of {@code freshet link create}. */
    public Link putLink(KafkaProcess source, Link.Selection selection) throws Exception {
        String clusterId = source.admin().describeCluster().clusterId().get();
        Link link = new Link(LINK, source.bootstrap(), clusterId, "", selection, 0, 0);
        LinkStore store = store();
        assertThat(store.change(store.current()).put(link).commit().get()).isTrue();
        return link;
    }

    /** Stores a topic of the source as {@code COPYING}, then creates it with the same partitions and the given settings. */
    public void putTopic(KafkaProcess source, String topic, Map<String, String> configs) throws Exception {
        TopicDescription described = requireNonNull(source.admin()
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic));
        LinkedTopic entry =
                LinkedTopic.copying(topic, LINK, described.topicId().toString(), System.currentTimeMillis());
        LinkStore store = store();
        assertThat(store.change(store.current()).put(entry).commit().get()).isTrue();
        try (Admin asLink =
                Admin.create(Map.of("bootstrap.servers", bootstrap(), "client.id", AclScopes.LINK_CLIENT_ID))) {
            asLink.createTopics(
                            List.of(new NewTopic(topic, described.partitions().size(), (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    /** Changes the phase without any checks, and returns the new entry. */
    public LinkedTopic setPhase(String topic, Phase phase) throws Exception {
        LinkStore store = store();
        LinkedTopic next = requireNonNull(store.current().topic(topic))
                .next(phase, System.currentTimeMillis(), UUID.randomUUID().toString());
        assertThat(store.change(store.current()).put(next).commit().get()).isTrue();
        return next;
    }

    @Override
    public void close() {
        brokers.close();
    }
}
