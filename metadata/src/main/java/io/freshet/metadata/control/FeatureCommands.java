// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.ClusterController.ControllerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.LaneChangedRecord;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.ControllerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord;
import org.apache.kafka.common.metadata.UnregisterControllerRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.ControllerRegistration;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

/** What each controller knows, and the levels that all of them go up to. Metadata thread. */
final class FeatureCommands {
    /** May hold records of brokers that registered before lanes were written down. */
    private static final WalLanes ALL_LANES = WalLanes.of(List.of(WalLanes.BLOCK, WalLanes.S3));

    private final IntPredicate isVoter;

    /** @param isVoter whether a node of this id votes now */
    FeatureCommands(IntPredicate isVoter) {
        this.isVoter = isVoter;
    }

    static Decision<Boolean> register(Speculation state, ControllerSpec spec) {
        ControllerRegistration known = state.image().cluster().controllers().get(spec.nodeId());
        if (known != null && known.incarnationId().equals(spec.incarnationId())) {
            return Decision.of(List.of(), false);
        }
        RegisterControllerRecord registration =
                new RegisterControllerRecord().setControllerId(spec.nodeId()).setIncarnationId(spec.incarnationId());
        for (Endpoint endpoint : spec.listeners()) {
            registration
                    .endPoints()
                    .add(new RegisterControllerRecord.ControllerEndpoint()
                            .setName(endpoint.listenerName())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())
                            .setSecurityProtocol(SecurityProtocol.forName(endpoint.securityProtocol()).id));
        }
        supported(spec.versions())
                .forEach((name, range) -> registration
                        .features()
                        .add(new RegisterControllerRecord.ControllerFeature()
                                .setName(name)
                                .setMinSupportedVersion(range.min())
                                .setMaxSupportedVersion(range.max())));
        return Decision.of(List.of(new ApiMessageAndVersion(registration, (short) 0)), true);
    }

    /** A controller registers once for each start, so that one which votes must stay known: its levels count. */
    Decision<Boolean> unregister(Speculation state, int controllerId) {
        if (!state.image().features().metadataVersionOrThrow().isControllerUnregistrationSupported()) {
            throw new UnsupportedVersionException("Unregistering a controller requires metadata.version "
                    + MetadataVersion.IBP_4_4_IV0.version() + " or later; upgrade it with kafka-features.sh");
        }
        if (state.image().cluster().controllers().get(controllerId) == null) {
            throw new ControllerIdNotRegisteredException(
                    "Controller ID " + controllerId + " is not currently registered.");
        }
        if (isVoter.test(controllerId)) {
            throw new InvalidRequestException("Controller " + controllerId
                    + " is a voter; remove it from the quorum with kafka-metadata-quorum.sh remove-controller first");
        }
        return Decision.of(
                List.of(new ApiMessageAndVersion(
                        new UnregisterControllerRecord().setControllerId(controllerId), (short) 0)),
                true);
    }

    /** The supported features that a broker or controller reports when it registers. */
    static Map<String, VersionRange> supported(FreshetVersion.Range versions) {
        Map<String, VersionRange> all = new java.util.TreeMap<>();
        all.put(
                MetadataVersion.FEATURE_NAME,
                VersionRange.of(
                        MetadataVersion.MINIMUM_VERSION.featureLevel(),
                        MetadataVersion.latestProduction().featureLevel()));
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            all.put(feature.featureName(), VersionRange.of(feature.minimumProduction(), feature.latestProduction()));
        }
        all.put(FreshetVersion.FEATURE_NAME, VersionRange.of(versions.oldest(), versions.newest()));
        return all;
    }

    /** Applies all of the updates or none. */
    Decision<ApiError> update(Speculation state, UpdateFeaturesRequestData request) {
        MetadataImage image = state.image();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (FeatureUpdateKey update : request.featureUpdates()) {
            short level = update.maxVersionLevel();
            short present = present(image, update.feature());
            ApiError error = rejection(image, update.feature(), level);
            if (error.isSuccess() && level < present) {
                error = FeatureDowngrades.check(update, present);
            }
            if (error.isFailure()) {
                return Decision.of(List.of(), error);
            }
            if (level != present) {
                records.add(new ApiMessageAndVersion(
                        new FeatureLevelRecord().setName(update.feature()).setFeatureLevel(level), (short) 0));
            }
            if (update.feature().equals(FreshetVersion.FEATURE_NAME)
                    && present < FreshetVersion.CLUSTER
                    && level >= FreshetVersion.CLUSTER) {
                addWhatWasNotWritten(state, records);
            }
        }
        return Decision.of(request.validateOnly() ? List.of() : records, ApiError.NONE);
    }

    private static short present(MetadataImage image, String feature) {
        if (feature.equals(MetadataVersion.FEATURE_NAME)) {
            return image.features().metadataVersionOrThrow().featureLevel();
        }
        return feature.equals(FreshetVersion.FEATURE_NAME)
                ? FreshetVersion.of(image)
                : image.features().finalizedVersions().getOrDefault(feature, (short) 0);
    }

    private ApiError rejection(MetadataImage image, String feature, short level) {
        if (!supported(FreshetVersion.SUPPORTED).containsKey(feature)) {
            return new ApiError(
                    Errors.INVALID_UPDATE_VERSION,
                    "Feature " + feature
                            + " cannot be updated; kafka-features.sh describe lists the supported features");
        }
        for (BrokerRegistration broker : image.cluster().brokers().values()) {
            if (!knows(broker.supportedFeatures(), feature, level)) {
                return tooOld("Broker " + broker.id(), broker.supportedFeatures(), feature, level);
            }
        }
        for (ControllerRegistration controller : image.cluster().controllers().values()) {
            if (isVoter.test(controller.id()) && !knows(controller.supportedFeatures(), feature, level)) {
                return tooOld("Controller " + controller.id(), controller.supportedFeatures(), feature, level);
            }
        }
        return ApiError.NONE;
    }

    private static boolean knows(Map<String, VersionRange> supported, String feature, short level) {
        VersionRange range = supported.get(feature);
        return range != null && range.contains(level);
    }

    private static ApiError tooOld(String node, Map<String, VersionRange> supported, String feature, short level) {
        VersionRange range = supported.get(feature);
        return new ApiError(
                Errors.INVALID_UPDATE_VERSION,
                node
                        + (range == null
                                ? " does not support " + feature
                                : " supports " + feature + " " + range.min() + " to " + range.max())
                        + ", but level " + level
                        + " was requested; upgrade the node first, or remove it from the cluster");
    }

    /** The earlier history was not recorded, so this conservatively assumes that any WAL may have been used. */
    private static void addWhatWasNotWritten(Speculation state, List<ApiMessageAndVersion> records) {
        for (BrokerRegistration broker : state.image().cluster().brokers().values()) {
            records.add(new MemberRecord(new MemberState(broker.id(), broker.epoch(), false, false, ALL_LANES))
                    .versioned());
        }
        for (TopicImage topic : state.image().topics().topicsById().values()) {
            records.add(new LaneChangedRecord(topic.id()).versioned());
        }
    }
}
