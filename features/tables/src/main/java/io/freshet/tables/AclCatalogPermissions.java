// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.http.Permission;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.CatalogPermissions;
import io.freshet.tables.api.TableBrokerKeys;
import io.freshet.tables.api.TopicTable;
import java.util.Collection;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The permissions of catalog operations, in terms of Kafka ACLs. Namespaces use the ACLs of the cluster. The table service decides which
 * topic's ACLs a table uses. Without authentication, anyone can read the catalog, and changes are authorized for {@code User:ANONYMOUS}.
 */
record AclCatalogPermissions(TableTopics topics, Access access, boolean delegatesToAnyone) {
    /** Storage credentials also work on other machines, so a cluster that secures a Kafka listener gives them only to known users. */
    static boolean delegatesToAnyone(ServerConfig config) {
        return config.isHttpForThisMachine()
                && config.clientListeners().stream()
                        .allMatch(listener -> listener.securityProtocol() == SecurityProtocol.PLAINTEXT);
    }

    /** Whether the catalog accepts changes at all; see {@code table.catalog.access}. */
    enum Access {
        READ,
        WRITE_IF_AUTHENTICATED,
        WRITE
    }

    /** A change that needs {@code operation} on the cluster. */
    Permission onCluster(AclOperation operation) {
        return toChange(call -> call.writer().requireCluster(operation));
    }

    /** A change that needs {@code operation} on the topic in the path variable {@code {topic}}. */
    Permission onTopic(AclOperation operation) {
        return toChange(call -> call.writer().require(operation, ResourceType.TOPIC, call.variable("topic")));
    }

    /** A change to a table, which the table service authorizes with {@link #of}. */
    Permission toChangeTable() {
        return toChange(call -> {});
    }

    Permission toDrop() {
        return toChange(call -> {
            if (Boolean.parseBoolean(call.parameters().get("purgeRequested"))) {
                call.writer().requireCluster(AclOperation.ALTER);
            }
        });
    }

    private Permission toChange(Permission.Check acls) {
        return Permission.ofHead(call -> {
            boolean isAuthenticated = call.permissions().caller() != null;
            if (access == Access.READ || (access == Access.WRITE_IF_AUTHENTICATED && !isAuthenticated)) {
                throw new FreshetException(
                        ErrorKind.DENIED,
                        "The catalog is read-only on this listener; " + TableBrokerKeys.TABLE_CATALOG_ACCESS
                                + "=write allows changes");
            }
            acls.require(call);
        });
    }

    CatalogPermissions of(HttpCall call) {
        boolean delegates = access != Access.READ
                && (delegatesToAnyone || call.permissions().caller() != null);
        return new TablePermissions(topics.all(), call.permissions(), call.writer(), delegates);
    }

    private record TablePermissions(
            Collection<TopicTable> topics, HttpPermissions reader, HttpPermissions writer, boolean delegates)
            implements CatalogPermissions {
        @Override
        public boolean allows(Action action, String topic) {
            return createsAnyTopic(action) || permissions(action).sees(operation(action), ResourceType.TOPIC, topic);
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean allowsOnAllTopics(Action action) {
            HttpPermissions sender = permissions(action);
            return sender.caller() == null || sender.permissions() == Permissions.ALL;
        }

        @Override
        public boolean isOperator() {
            return writer.seesCluster(AclOperation.ALTER);
        }

        @Override
        public void require(Action action, String topic) {
            if (!createsAnyTopic(action)) {
                permissions(action).require(operation(action), ResourceType.TOPIC, topic);
            }
        }

        @Override
        public void requireOperator() {
            writer.requireCluster(AclOperation.ALTER);
        }

        @Override
        public void requireFileAccess(String topic) {
            if (!delegates) {
                throw new FreshetException(
                        ErrorKind.DENIED,
                        "Brokers delegate access to table files only if the catalog is writable, and the HTTP listener"
                                + " authenticates users, or is bound to a loopback address while all Kafka listeners are PLAINTEXT;"
                                + " see docs/guides/table-catalogs.md#commands");
            }
            reader.requireRecords(topic);
        }

        /** As in Kafka, {@code Create} on the cluster allows creating any topic. */
        private boolean createsAnyTopic(Action action) {
            return action == Action.CREATE && writer.seesCluster(AclOperation.CREATE);
        }

        private HttpPermissions permissions(Action action) {
            return action == Action.DESCRIBE || action == Action.READ ? reader : writer;
        }

        private static AclOperation operation(Action action) {
            return switch (action) {
                case DESCRIBE -> AclOperation.DESCRIBE;
                case READ -> AclOperation.READ;
                case CREATE -> AclOperation.CREATE;
                case WRITE -> AclOperation.WRITE;
                case ALTER -> AclOperation.ALTER;
                case DELETE -> AclOperation.DELETE;
            };
        }
    }
}
