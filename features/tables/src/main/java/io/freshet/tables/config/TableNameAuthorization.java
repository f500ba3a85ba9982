// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.config;

import io.freshet.broker.api.Permissions;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.Caller;
import io.freshet.tables.api.CatalogStore;
import io.freshet.tables.api.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Authorizes the choice of a table's name and namespace in a topic's configuration. The broker creates both on behalf of the caller, so the
 * caller needs the permissions that creating them in the catalog would take. Thread-safe; never blocks.
 */
final class TableNameAuthorization {
    private static final String DEFAULT_NAMESPACE = "topics";

    private final MetadataNode metadata;
    private final Permissions permissions;

    TableNameAuthorization(MetadataNode metadata, Permissions permissions) {
        this.metadata = metadata;
        this.permissions = permissions;
    }

    /** Why the caller may not choose the name in {@code configs}; empty if it may. */
    Optional<String> denial(Caller caller, String topic, Map<String, String> configs) {
        if (!TableKeys.choosesTableName(topic, configs)
                || permissions.shows(caller, AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
            return Optional.empty();
        }
        String table = TableKeys.tableName(topic, configs);
        String namespace = table.substring(0, table.lastIndexOf('.'));
        boolean isDefault = namespace.equals(DEFAULT_NAMESPACE);
        String entry = CatalogStore.namespaceEntry(List.of(namespace.split("\\.", -1)));
        if (!isDefault
                && metadata.catalog().get(entry).isEmpty()
                && !permissions.allowsCluster(caller, AclOperation.CREATE)) {
            return Optional.of(
                    "The namespace " + namespace + " does not exist in the built-in catalog, and creating it requires"
                            + " the CREATE permission on the cluster. Omit table.namespace, or ask an operator to set it.");
        }
        // A caller who can create a topic of that name could get the same table by default.
        boolean isAllowed = (isDefault
                        && permissions.shows(
                                caller,
                                AclOperation.CREATE,
                                ResourceType.TOPIC,
                                table.substring(namespace.length() + 1)))
                || permissions.allows(caller, AclOperation.CREATE, ResourceType.TOPIC, table);
        return isAllowed
                ? Optional.empty()
                : Optional.of(
                        "Publishing to the table " + table + " requires the CREATE permission on the topic " + table
                                + " or on the cluster. Omit table.name and table.namespace, or ask an operator for an ACL.");
    }
}
