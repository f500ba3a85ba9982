// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.util.Collection;

/** The permissions of the sender of one catalog request, in terms of topic ACLs. Calls do not block. */
public interface CatalogPermissions {
    /** What is done to a table. */
    enum Action {
        DESCRIBE,
        READ,
        CREATE,
        /** A commit to a table that belongs to no topic. */
        WRITE,
        /** A commit to a topic's table. */
        ALTER,
        DELETE
    }

    /** The topics that are published as tables. */
    Collection<TopicTable> topics();

    /** Whether the ACLs of {@code topic} allow the action. A denial is not audited. */
    boolean allows(Action action, String topic);

    /** Whether no ACL can deny the action, so that a table need not be loaded to find its topic. */
    default boolean allowsOnAllTopics(Action action) {
        return false;
    }

    /** Whether the sender may alter the cluster. A denial is not audited. */
    boolean isOperator();

    /** @throws io.freshet.common.FreshetException DENIED unless the ACLs of {@code topic} allow the action */
    void require(Action action, String topic);

    /** @throws io.freshet.common.FreshetException DENIED unless the sender may alter the cluster */
    void requireOperator();

    /** @throws io.freshet.common.FreshetException DENIED unless this listener may delegate access to the files of {@code topic} to the sender */
    void requireFileAccess(String topic);
}
