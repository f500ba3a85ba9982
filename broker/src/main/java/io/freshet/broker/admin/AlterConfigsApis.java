// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.TopicControllers;
import io.freshet.metadata.ClusterController.ConfigChange;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.server.logger.RuntimeLoggerManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Handles configuration changes. Malformed resources are rejected here, individually. Log levels are changed on this broker only, until it
 * stops. All other changes are sent to the controller.
 */
final class AlterConfigsApis {
    private final int nodeId;
    private final TopicControllers controllers;
    private final ConfigAuthorization permissions;
    private final TopicKeyAuthorization featureKeys;
    private final TlsReloads reloads;
    private final RuntimeLoggerManager loggers;

    AlterConfigsApis(
            BrokerConfigs configs,
            TopicControllers controllers,
            Permissions permissions,
            TopicKeyAuthorization featureKeys) {
        this.nodeId = configs.nodeId();
        this.featureKeys = featureKeys;
        this.reloads = configs.tlsReloads();
        this.controllers = controllers;
        this.permissions = new ConfigAuthorization(permissions);
        this.loggers = new RuntimeLoggerManager(nodeId, LoggerFactory.getLogger(AlterConfigsApis.class));
    }

    void register(ApiRouter router) {
        router.register(ApiKeys.INCREMENTAL_ALTER_CONFIGS, this::incremental);
        router.register(ApiKeys.ALTER_CONFIGS, this::legacy);
    }

    private void incremental(KafkaRequest request) {
        IncrementalAlterConfigsRequestData body = ((IncrementalAlterConfigsRequest) request.body()).data();
        List<ConfigResource> order = new ArrayList<>();
        Set<ConfigResource> seen = new HashSet<>();
        Map<ConfigResource, ApiError> responded = new HashMap<>();
        Map<ConfigResource, Map<String, ConfigChange>> accepted = new LinkedHashMap<>();
        for (AlterConfigsResource resource : body.resources()) {
            ConfigResource id = resource(resource.resourceType(), resource.resourceName());
            if (!seen.add(id)) {
                responded.put(id, new ApiError(Errors.INVALID_REQUEST, "Each resource must appear at most once."));
            }
            order.add(id);
            tryOne(id, responded, () -> {
                Map<String, ConfigChange> changes = changes(resource);
                if (id.type() == ConfigResource.Type.BROKER_LOGGER) {
                    permissions.require(request, AclOperation.ALTER_CONFIGS, id);
                    loggers.applyChangesForResource(true, body.validateOnly(), resource);
                    responded.put(id, ApiError.NONE);
                    report(request, body.validateOnly(), responded, Map.of(id, changes));
                } else {
                    checkResource(id);
                    permissions.require(request, AclOperation.ALTER_CONFIGS, id);
                    featureKeys.requireChanges(request, id, changes);
                    accepted.put(id, changes);
                }
            });
        }
        AsyncResponses.whenDone(
                request,
                send(
                        accepted,
                        responded,
                        all -> reloads.alter(
                                all,
                                AlterConfigsApis::valueSet,
                                body.validateOnly(),
                                changes ->
                                        controllers.of(request).incrementalAlterConfigs(changes, body.validateOnly()))),
                results -> {
                    report(request, body.validateOnly(), results, accepted);
                    IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
                    order.forEach(id -> response.responses().add(incrementalResponse(id, errorOf(results, id))));
                    return new IncrementalAlterConfigsResponse(response);
                });
    }

    private static @Nullable String valueSet(ConfigChange change) {
        return change.operation() == OpType.SET ? change.value() : null;
    }

    /** Names of keys only: values may be secrets. */
    private static void report(
            KafkaRequest request,
            boolean validateOnly,
            Map<ConfigResource, ApiError> results,
            Map<ConfigResource, ? extends Map<String, ?>> changes) {
        changes.forEach((id, keys) -> {
            if (!validateOnly && errorOf(results, id).isSuccess()) {
                AuditLog.changed(
                        request,
                        "changed the configuration of " + id.type() + " '" + id.name() + "': " + keys.keySet());
            }
        });
    }

    private static Map<String, ConfigChange> changes(AlterConfigsResource resource) {
        Map<String, ConfigChange> changes = new LinkedHashMap<>();
        List<String> nulls = new ArrayList<>();
        for (AlterableConfig config : resource.configs()) {
            OpType operation = OpType.forId(config.configOperation());
            if (operation == null) {
                throw new InvalidRequestException("Unknown operations type " + config.configOperation());
            }
            if (operation != OpType.DELETE && config.value() == null) {
                nulls.add(config.name());
            }
            if (changes.put(config.name(), new ConfigChange(operation, config.value())) != null) {
                throw new InvalidRequestException("Error due to duplicate config keys");
            }
        }
        rejectNulls(nulls);
        return changes;
    }

    private void legacy(KafkaRequest request) {
        AlterConfigsRequestData body = ((AlterConfigsRequest) request.body()).data();
        List<ConfigResource> order = new ArrayList<>();
        Set<ConfigResource> seen = new HashSet<>();
        Map<ConfigResource, ApiError> responded = new HashMap<>();
        Map<ConfigResource, Map<String, String>> accepted = new LinkedHashMap<>();
        for (AlterConfigsRequestData.AlterConfigsResource resource : body.resources()) {
            ConfigResource id = resource(resource.resourceType(), resource.resourceName());
            if (!seen.add(id)) {
                responded.put(id, new ApiError(Errors.INVALID_REQUEST, "Each resource must appear at most once."));
            }
            order.add(id);
            tryOne(id, responded, () -> {
                checkResource(id);
                Map<String, String> values = values(resource);
                permissions.require(request, AclOperation.ALTER_CONFIGS, id);
                featureKeys.requireValues(request, id, values);
                accepted.put(id, values);
            });
        }
        AsyncResponses.whenDone(
                request,
                send(
                        accepted,
                        responded,
                        all -> reloads.alter(
                                all,
                                value -> value,
                                body.validateOnly(),
                                configs -> controllers.of(request).legacyAlterConfigs(configs, body.validateOnly()))),
                results -> {
                    report(request, body.validateOnly(), results, accepted);
                    AlterConfigsResponseData response = new AlterConfigsResponseData();
                    order.forEach(id -> response.responses().add(legacyResponse(id, errorOf(results, id))));
                    return new AlterConfigsResponse(response);
                });
    }

    private static Map<String, String> values(AlterConfigsRequestData.AlterConfigsResource resource) {
        Map<String, String> values = new LinkedHashMap<>();
        List<String> nulls = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (AlterConfigsRequestData.AlterableConfig config : resource.configs()) {
            if (!names.add(config.name())) {
                throw new InvalidRequestException("Error due to duplicate config keys");
            }
            if (config.value() == null) {
                nulls.add(config.name());
            } else {
                values.put(config.name(), config.value());
            }
        }
        rejectNulls(nulls);
        return values;
    }

    private static void rejectNulls(List<String> names) {
        if (!names.isEmpty()) {
            throw new InvalidRequestException("Null value not supported for : " + String.join(", ", names));
        }
    }

    private static ConfigResource resource(byte type, String name) {
        return new ConfigResource(ConfigResource.Type.forId(type), name);
    }

    /** A broker changes its own configuration or the cluster's default; log levels have no older form of the call. */
    private void checkResource(ConfigResource resource) {
        switch (resource.type()) {
            case TOPIC, CLIENT_METRICS, GROUP -> {}
            case BROKER -> {
                if (!resource.name().isEmpty() && ConfigChangeValidation.parseNodeId(resource.name()) != nodeId) {
                    throw new InvalidRequestException(
                            "Unexpected broker id, expected " + nodeId + ", but received " + resource.name());
                }
            }
            default -> throw new InvalidRequestException("Unknown resource type " + resource.type());
        }
    }

    private static void tryOne(ConfigResource id, Map<ConfigResource, ApiError> responded, Runnable check) {
        if (responded.containsKey(id)) {
            return;
        }
        try {
            check.run();
        } catch (RuntimeException e) {
            responded.put(id, KafkaErrors.apiErrorOf(e));
        }
    }

    /** Sends the accepted changes to the controller and merges its results with the local ones. */
    private static <T> CompletableFuture<Map<ConfigResource, ApiError>> send(
            Map<ConfigResource, T> accepted,
            Map<ConfigResource, ApiError> responded,
            java.util.function.Function<Map<ConfigResource, T>, CompletableFuture<Map<ConfigResource, ApiError>>>
                    call) {
        accepted.keySet().removeAll(responded.keySet());
        if (accepted.isEmpty()) {
            return CompletableFuture.completedFuture(responded);
        }
        return call.apply(accepted).thenApply(results -> {
            Map<ConfigResource, ApiError> all = new HashMap<>(results);
            all.putAll(responded);
            return all;
        });
    }

    private static ApiError errorOf(Map<ConfigResource, ApiError> results, ConfigResource id) {
        return results.getOrDefault(id, new ApiError(Errors.UNKNOWN_SERVER_ERROR));
    }

    private static AlterConfigsResourceResponse incrementalResponse(ConfigResource id, ApiError error) {
        return new AlterConfigsResourceResponse()
                .setResourceType(id.type().id())
                .setResourceName(id.name())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static AlterConfigsResponseData.AlterConfigsResourceResponse legacyResponse(
            ConfigResource id, ApiError error) {
        return new AlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(id.type().id())
                .setResourceName(id.name())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
