// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.ClusterController.ControllerSpec;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.requests.ApiError;

/** Commands on what the nodes know, and on the levels they keep to: their numbers and how they are encoded. */
public final class FeatureCommandTypes {
    private static final int UPDATE_VERSION = 2;

    public static final Codec<FreshetVersion.Range> VERSIONS = Codec.of(
            (out, range) -> {
                out.writeInt(range.oldest());
                out.writeInt(range.newest());
            },
            in -> new FreshetVersion.Range((short) in.readInt(), (short) in.readInt()));

    public static final CommandType<UpdateFeaturesRequestData, ApiError> UPDATE_FEATURES = CommandType.of(
                    90,
                    "updateFeatures",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (out, request) -> out.writeMessage(request, UPDATE_VERSION),
                            in -> in.readMessage(new UpdateFeaturesRequestData(), UPDATE_VERSION)),
                    Codec.of(TopicCommandTypes::writeError, TopicCommandTypes::readError))
            .repeatable();

    public static final CommandType<ControllerSpec, Done> REGISTER_CONTROLLER = CommandType.doing(
                    91,
                    "registerController",
                    MirrorWait.NONE,
                    Codec.of(
                            (WireWriter out, ControllerSpec spec) -> {
                                out.writeInt(spec.nodeId());
                                out.writeUuid(spec.incarnationId());
                                BrokerCommandTypes.writeEndpoints(out, spec.listeners());
                                VERSIONS.write(out, spec.versions());
                            },
                            in -> new ControllerSpec(
                                    in.readInt(),
                                    in.readUuid(),
                                    BrokerCommandTypes.readEndpoints(in),
                                    VERSIONS.read(in))))
            .repeatable();

    public static final CommandType<Integer, Done> UNREGISTER_CONTROLLER = CommandType.doing(
            99,
            "unregisterController",
            MirrorWait.BEST_EFFORT,
            Codec.<Integer>of(WireWriter::writeInt, WireReader::readInt));

    public static final List<CommandType<?, ?>> ALL =
            List.of(UPDATE_FEATURES, REGISTER_CONTROLLER, UNREGISTER_CONTROLLER);

    private FeatureCommandTypes() {}
}
