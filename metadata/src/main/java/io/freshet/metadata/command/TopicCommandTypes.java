// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.ClusterController.ConfigChange;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Commands on topics and configurations: their numbers and how they are encoded. Kafka's messages are at fixed versions; a change of
 * one is a new version of the command. None is repeated unless it only validates: a repeat would find its own work done.
 */
public final class TopicCommandTypes {
    private static final int CREATE_TOPICS_VERSION = 7;
    private static final int CREATE_PARTITIONS_VERSION = 3;

    private static final Codec<Map<ConfigResource, ApiError>> CONFIG_ERRORS = Codec.of(
            (out, errors) -> out.writeMap(errors, TopicCommandTypes::writeResource, TopicCommandTypes::writeError),
            in -> in.readMap(TopicCommandTypes::readResource, TopicCommandTypes::readError));

    public static final CommandType<CreateTopics, CreateTopicsResponseData> CREATE_TOPICS = CommandType.of(
                    1,
                    "createTopics",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (WireWriter out, CreateTopics requested) -> {
                                out.writeMessage(requested.request, CREATE_TOPICS_VERSION);
                                out.writeList(requested.describable, WireWriter::writeString);
                            },
                            in -> new CreateTopics(
                                    in.readMessage(new CreateTopicsRequestData(), CREATE_TOPICS_VERSION),
                                    in.readSet(WireReader::readString))),
                    Codec.of(
                            (out, response) -> out.writeMessage(response, CREATE_TOPICS_VERSION),
                            in -> in.readMessage(new CreateTopicsResponseData(), CREATE_TOPICS_VERSION)))
            .repeatableIf(requested -> requested.request.validateOnly());

    public static final CommandType<List<Uuid>, Map<Uuid, ApiError>> DELETE_TOPICS = CommandType.of(
            2,
            "deleteTopics",
            MirrorWait.BEST_EFFORT,
            Codec.<List<Uuid>>of(
                    (out, ids) -> out.writeList(ids, WireWriter::writeUuid), in -> in.readList(WireReader::readUuid)),
            Codec.<Map<Uuid, ApiError>>of(
                    (out, errors) -> out.writeMap(errors, WireWriter::writeUuid, TopicCommandTypes::writeError),
                    in -> in.readMap(WireReader::readUuid, TopicCommandTypes::readError)));

    public static final CommandType<CreatePartitions, List<CreatePartitionsTopicResult>> CREATE_PARTITIONS =
            CommandType.of(
                            3,
                            "createPartitions",
                            MirrorWait.BEST_EFFORT,
                            Codec.of(
                                    (WireWriter out, CreatePartitions requested) -> {
                                        out.writeList(
                                                requested.topics,
                                                (to, topic) -> to.writeMessage(topic, CREATE_PARTITIONS_VERSION));
                                        out.writeBoolean(requested.validateOnly);
                                    },
                                    in -> new CreatePartitions(
                                            in.readList(from -> from.readMessage(
                                                    new CreatePartitionsTopic(), CREATE_PARTITIONS_VERSION)),
                                            in.readBoolean())),
                            Codec.<List<CreatePartitionsTopicResult>>of(
                                    (out, results) -> out.writeList(
                                            results,
                                            (to, result) -> to.writeMessage(result, CREATE_PARTITIONS_VERSION)),
                                    in -> in.readList(from -> from.readMessage(
                                            new CreatePartitionsTopicResult(), CREATE_PARTITIONS_VERSION))))
                    .repeatableIf(requested -> requested.validateOnly);

    public static final CommandType<ConfigChanges, Map<ConfigResource, ApiError>> INCREMENTAL_ALTER_CONFIGS =
            CommandType.of(
                            4,
                            "incrementalAlterConfigs",
                            MirrorWait.BEST_EFFORT,
                            Codec.of(TopicCommandTypes::writeChanges, TopicCommandTypes::readChanges),
                            CONFIG_ERRORS)
                    .repeatableIf(requested -> requested.validateOnly);

    public static final CommandType<ConfigValues, Map<ConfigResource, ApiError>> LEGACY_ALTER_CONFIGS = CommandType.of(
                    5,
                    "legacyAlterConfigs",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(TopicCommandTypes::writeValues, TopicCommandTypes::readValues),
                    CONFIG_ERRORS)
            .repeatableIf(requested -> requested.validateOnly);

    public static final List<CommandType<?, ?>> ALL =
            List.of(CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS, INCREMENTAL_ALTER_CONFIGS, LEGACY_ALTER_CONFIGS);

    private TopicCommandTypes() {}

    public record CreateTopics(CreateTopicsRequestData request, Set<String> describable) {}

    public record CreatePartitions(List<CreatePartitionsTopic> topics, boolean validateOnly) {}

    public record ConfigChanges(Map<ConfigResource, Map<String, ConfigChange>> changes, boolean validateOnly) {}

    public record ConfigValues(Map<ConfigResource, Map<String, String>> values, boolean validateOnly) {}

    private static void writeChanges(WireWriter out, ConfigChanges requested) {
        out.writeMap(
                requested.changes,
                TopicCommandTypes::writeResource,
                (to, changes) -> to.writeMap(changes, WireWriter::writeString, (each, change) -> {
                    each.writeByte(change.operation().id());
                    each.writeString(change.value());
                }));
        out.writeBoolean(requested.validateOnly);
    }

    private static ConfigChanges readChanges(WireReader in) {
        return new ConfigChanges(
                in.readMap(
                        TopicCommandTypes::readResource,
                        from -> from.readMap(WireReader::readString, TopicCommandTypes::readChange)),
                in.readBoolean());
    }

    private static ConfigChange readChange(WireReader in) {
        byte operation = in.readByte();
        for (OpType known : OpType.values()) {
            if (known.id() == operation) {
                return new ConfigChange(known, in.readNullableString());
            }
        }
        throw in.damaged("has an unknown configuration operation " + operation);
    }

    private static void writeValues(WireWriter out, ConfigValues requested) {
        out.writeMap(
                requested.values,
                TopicCommandTypes::writeResource,
                (to, values) -> to.writeMap(values, WireWriter::writeString, WireWriter::writeString));
        out.writeBoolean(requested.validateOnly);
    }

    private static ConfigValues readValues(WireReader in) {
        return new ConfigValues(
                in.readMap(
                        TopicCommandTypes::readResource,
                        from -> from.readMap(WireReader::readString, WireReader::readString)),
                in.readBoolean());
    }

    private static void writeResource(WireWriter out, ConfigResource resource) {
        out.writeByte(resource.type().id());
        out.writeString(resource.name());
    }

    private static ConfigResource readResource(WireReader in) {
        return new ConfigResource(ConfigResource.Type.forId(in.readByte()), in.readString());
    }

    static void writeError(WireWriter out, ApiError error) {
        out.writeShort(error.error().code());
        out.writeString(error.message());
    }

    static ApiError readError(WireReader in) {
        return new ApiError(Errors.forCode(in.readShort()), in.readNullableString());
    }
}
