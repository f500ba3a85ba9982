// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas;

import io.freshet.broker.api.AuditLog;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.protocol.Caller;
import io.freshet.schemas.access.RegistryAccess;
import io.freshet.schemas.access.SubjectTopics;
import io.freshet.schemas.api.RegistryCaller;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** The sender of one HTTP request. A subject has the ACLs of its {@linkplain SubjectTopics topic}. Thread-safe. */
final class AclCaller implements RegistryCaller {
    private final HttpPermissions reader;
    private final HttpPermissions writer;
    private final RegistryAccess access;

    /** Each entry costs a scan of all ACLs, and a list asks for it once per subject. */
    private final Map<AclOperation, Boolean> onSomeTopic = new ConcurrentHashMap<>();

    /**
     * @param reader may read everything if the listener does not authenticate
     * @param writer the same user, or {@code User:ANONYMOUS}
     */
    AclCaller(HttpPermissions reader, HttpPermissions writer, RegistryAccess access) {
        this.reader = reader;
        this.writer = writer;
        this.access = access;
    }

    @Override
    public boolean allows(Action action, String subject) {
        if (action != Action.READ && !mayChange()) {
            return false;
        }
        String topic = SubjectTopics.topicOf(subject);
        if (topic.isEmpty()) {
            return action == Action.READ || writer.seesCluster(AclOperation.ALTER);
        }
        return permissions(action).sees(operation(action), ResourceType.TOPIC, topic)
                || (SubjectTopics.isImport(subject) && allowsOnImports(action));
    }

    /** Imported files are shared by topics. Any producer may create one, but changing it needs an ACL. */
    private boolean allowsOnImports(Action action) {
        return switch (action) {
            case READ -> hasOnSomeTopic(AclOperation.READ) || hasOnSomeTopic(AclOperation.WRITE);
            case REGISTER -> hasOnSomeTopic(AclOperation.WRITE);
            case EVOLVE, CONFIGURE, DELETE -> false;
        };
    }

    private boolean hasOnSomeTopic(AclOperation operation) {
        return onSomeTopic.computeIfAbsent(
                operation, ignored -> writer.permissions().allowsSome(caller(), operation, ResourceType.TOPIC));
    }

    @Override
    public void require(Action action, String subject) {
        if (allows(action, subject)) {
            return;
        }
        if (action != Action.READ) {
            requireChanges();
        }
        String topic = SubjectTopics.topicOf(subject);
        if (topic.isEmpty()) {
            requireOperator();
        } else {
            permissions(action).require(operation(action), ResourceType.TOPIC, topic);
        }
    }

    @Override
    public void requireOperator() {
        requireChanges();
        writer.requireCluster(AclOperation.ALTER);
    }

    @Override
    public void audit(String change) {
        AuditLog.changed(caller(), change);
    }

    private boolean mayChange() {
        return access.allows(reader.caller() != null);
    }

    private void requireChanges() {
        if (!mayChange()) {
            throw new FreshetException(ErrorKind.DENIED, access.denial());
        }
    }

    private Caller caller() {
        return Objects.requireNonNull(writer.caller());
    }

    private HttpPermissions permissions(Action action) {
        return action == Action.READ ? reader : writer;
    }

    /** {@code Read} and {@code Write} imply {@code Describe}, so consumers and producers can read the schemas of their topics. */
    private static AclOperation operation(Action action) {
        return switch (action) {
            case READ -> AclOperation.DESCRIBE;
            case REGISTER, EVOLVE -> AclOperation.WRITE;
            case CONFIGURE -> AclOperation.ALTER_CONFIGS;
            case DELETE -> AclOperation.DELETE;
        };
    }
}
