// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.share.SessionConnections.Session;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.apache.kafka.server.share.ShareGroupListener;
import org.apache.kafka.server.share.session.ShareSessionCache;
import org.apache.kafka.server.share.session.ShareSessionKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionConnectionsTest {
    private final ShareSessionCache cache = new ShareSessionCache(10);
    private final SessionConnections connections = new SessionConnections(cache);
    private final List<String> leftMembers = new ArrayList<>();
    private final List<String> emptyGroups = new ArrayList<>();

    @BeforeEach
    void listen() {
        cache.registerShareGroupListener(new ShareGroupListener() {
            @Override
            public void onMemberLeave(String group, String member) {
                leftMembers.add(member);
            }

            @Override
            public void onGroupEmpty(String group) {
                emptyGroups.add(group);
            }
        });
    }

    /** Makes the same calls as Kafka's SharePartitionManager. */
    private boolean open(String connectionId, String group, String member) {
        Session session = new Session(connectionId, group, member);
        cache.remove(new ShareSessionKey(group, member));
        cache.maybeCreateSession(group, member, new ImplicitLinkedHashCollection<>(), session.id());
        return connections.opened(session);
    }

    @Test
    void aClosedConnectionEndsItsSessionsInEveryGroup() {
        assertThat(open("closed", "a", "first")).isTrue();
        assertThat(open("closed", "b", "moved")).isFalse();
        assertThat(open("closed", "c", "last")).isFalse();
        assertThat(open("other", "b", "moved")).isTrue();

        connections.disconnected("closed");

        assertThat(leftMembers).containsExactlyInAnyOrder("first", "last");
        assertThat(emptyGroups).containsExactlyInAnyOrder("a", "c");
        assertThat(cache.size()).isEqualTo(1);
    }

    @Test
    void anOpenConnectionDoesNotAccumulateTheGroupsOfClosedSessions() {
        open("connection", "a", "member");
        cache.remove(new ShareSessionKey("a", "member"));

        open("connection", "b", "member");

        assertThat(cache.numMembers("a")).isNull();
        assertThat(emptyGroups).containsExactly("a");
    }

    @Test
    void aReopenedSessionKeepsItsRecords() {
        open("connection", "a", "member");
        open("connection", "a", "member");

        assertThat(leftMembers).isEmpty();
        assertThat(emptyGroups).isEmpty();
    }
}
