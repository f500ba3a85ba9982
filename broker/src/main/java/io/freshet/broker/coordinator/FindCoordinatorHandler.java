// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.api.AdvertisedLeaders;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.share.SharePartitionKey;

/**
 * Finds the coordinator of a group, transactional id or share partition: the leader of the key's partition in the coordinator's topic. If
 * that topic does not exist, the request triggers its creation and the client has to retry.
 */
public final class FindCoordinatorHandler implements RequestHandler {
    private static final int FIRST_VERSION_WITH_KEY_LIST = 4;
    private static final int FIRST_VERSION_WITH_SHARE = 6;

    private final Map<CoordinatorType, Keys> served;
    private final AdvertisedLeaders leaders;
    private final Permissions permissions;

    /**
     * Where the state of one kind of keys is.
     *
     * @param partitionOf the partition of {@code topic} that holds a key
     * @param createTopic begins to create the topic and returns at once; may be called while it is being created
     */
    public record Keys(String topic, ToIntFunction<String> partitionOf, Runnable createTopic) {}

    public FindCoordinatorHandler(
            Map<CoordinatorType, Keys> served, AdvertisedLeaders leaders, Permissions permissions) {
        this.served = new EnumMap<>(served);
        this.leaders = leaders;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        List<Coordinator> found = findAll(request);
        List<Integer> failed = found.stream()
                .map(Coordinator::nodeId)
                .filter(leaders::isFailing)
                .distinct()
                .toList();
        leaders.afterFailover(request, failed, () -> respond(request, failed.isEmpty() ? found : findAll(request)));
    }

    private List<Coordinator> findAll(KafkaRequest request) {
        FindCoordinatorRequestData body = ((FindCoordinatorRequest) request.body()).data();
        ListenerName listener = new ListenerName(request.listenerName());
        List<String> keys = request.header().apiVersion() >= FIRST_VERSION_WITH_KEY_LIST
                ? body.coordinatorKeys()
                : List.of(body.key());
        return keys.stream()
                .map(key -> find(request, body.keyType(), key, listener))
                .toList();
    }

    private static void respond(KafkaRequest request, List<Coordinator> found) {
        if (request.header().apiVersion() >= FIRST_VERSION_WITH_KEY_LIST) {
            request.respond(new FindCoordinatorResponse(new FindCoordinatorResponseData().setCoordinators(found)));
        } else {
            findOne(request, found.get(0));
        }
    }

    private static void findOne(KafkaRequest request, Coordinator found) {
        Errors error = Errors.forCode(found.errorCode());
        if (error != Errors.NONE) {
            AsyncResponses.fail(request, error.exception(found.errorMessage()));
            return;
        }
        request.respond(new FindCoordinatorResponse(new FindCoordinatorResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port())));
    }

    private Coordinator find(KafkaRequest request, byte keyType, String key, ListenerName listener) {
        CoordinatorType type = typeOf(keyType);
        Errors rejection = rejection(request, type, key);
        if (rejection != Errors.NONE) {
            return rejected(key, rejection, rejection.message());
        }
        if (type == CoordinatorType.SHARE && request.header().apiVersion() < FIRST_VERSION_WITH_SHARE) {
            return rejected(
                    key,
                    Errors.INVALID_REQUEST,
                    "Finding a share coordinator requires FindCoordinator version 6 or later");
        }
        Keys keys = served.get(type);
        if (keys == null) {
            return rejected(key, Errors.UNSUPPORTED_VERSION, "This broker does not support coordinator type " + type);
        }
        try {
            if (type == CoordinatorType.SHARE) {
                SharePartitionKey.validate(key);
            }
            return find(keys, key, listener);
        } catch (IllegalArgumentException e) {
            return rejected(
                    key, Errors.INVALID_REQUEST, "A share partition key must have the format GROUP:TOPIC_ID:PARTITION");
        }
    }

    private Errors rejection(KafkaRequest request, CoordinatorType type, String key) {
        return switch (type) {
            case GROUP ->
                permissions.allows(request, AclOperation.DESCRIBE, ResourceType.GROUP, key)
                        ? Errors.NONE
                        : Errors.GROUP_AUTHORIZATION_FAILED;
            case TRANSACTION ->
                permissions.allows(request, AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, key)
                        ? Errors.NONE
                        : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case SHARE ->
                permissions.allowsCluster(request, AclOperation.CLUSTER_ACTION)
                        ? Errors.NONE
                        : Errors.CLUSTER_AUTHORIZATION_FAILED;
        };
    }

    private static CoordinatorType typeOf(byte keyType) {
        try {
            return CoordinatorType.forId(keyType);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException("Unknown coordinator key type " + keyType, e);
        }
    }

    private Coordinator find(Keys keys, String key, ListenerName listener) {
        AdvertisedLeaders.View view = leaders.view();
        if (!view.cache().contains(keys.topic)) {
            keys.createTopic.run();
            return notAvailable(key);
        }
        return view.leader(keys.topic, keys.partitionOf.applyAsInt(key), listener)
                .map(node -> found(key, node))
                .orElseGet(() -> notAvailable(key));
    }

    private static Coordinator found(String key, Node node) {
        return new Coordinator()
                .setKey(key)
                .setErrorCode(Errors.NONE.code())
                .setNodeId(node.id())
                .setHost(node.host())
                .setPort(node.port());
    }

    private static Coordinator notAvailable(String key) {
        return rejected(key, Errors.COORDINATOR_NOT_AVAILABLE, Errors.COORDINATOR_NOT_AVAILABLE.message());
    }

    private static Coordinator rejected(String key, Errors error, String message) {
        Node none = Node.noNode();
        return new Coordinator()
                .setKey(key)
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setNodeId(none.id())
                .setHost(none.host())
                .setPort(none.port());
    }
}
