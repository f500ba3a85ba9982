// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.stream.BlockWalMark;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.StoreMark;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalSeal;
import io.freshet.metadata.ClusterController.ConfigChange;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.balance.Load;
import io.freshet.metadata.command.BrokerCommandTypes.Process;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/** Values of every kind that commands speak of, drawn by chance. */
abstract class DrawnValues {
    private static final String LETTERS = "abc-./_ 0189äß漢\uD83D\uDE00";

    final Random random;

    DrawnValues(Random random) {
        this.random = random;
    }

    KafkaPrincipal principal() {
        return new KafkaPrincipal(text(), text());
    }

    byte[] bytes() {
        return text().getBytes(StandardCharsets.UTF_8);
    }

    @Nullable
    StoreMark storeMark() {
        return random.nextBoolean()
                ? new StoreMark(new UUID(random.nextLong(), random.nextLong()), random.nextLong())
                : null;
    }

    BlockWalMark mark() {
        return new BlockWalMark(
                new UUID(random.nextLong(), random.nextLong()),
                random.nextLong(),
                random.nextLong(),
                random.nextBoolean());
    }

    WalSeal seal() {
        return new WalSeal(
                random.nextInt(), random.nextLong(), random.nextLong(), map(random::nextLong, random::nextLong));
    }

    FreshetVersion.Range versions() {
        return new FreshetVersion.Range((short) random.nextInt(), (short) random.nextInt());
    }

    Load load() {
        return new Load(random.nextDouble() * 1e9, random.nextInt(1000), random.nextDouble());
    }

    CreateTopicsRequestData createTopics() {
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setTimeoutMs(random.nextInt()).setValidateOnly(random.nextBoolean());
        for (int i = random.nextInt(3); i >= 0; i--) {
            CreatableTopic topic = new CreatableTopic()
                    .setName("topic-" + i)
                    .setNumPartitions(random.nextInt())
                    .setReplicationFactor((short) random.nextInt());
            topic.configs()
                    .add(new CreatableTopicConfig().setName(text()).setValue(random.nextBoolean() ? text() : null));
            topic.assignments()
                    .add(new CreatableReplicaAssignment()
                            .setPartitionIndex(random.nextInt())
                            .setBrokerIds(list(random::nextInt)));
            request.topics().add(topic);
        }
        return request;
    }

    CreateTopicsResponseData createdTopics() {
        CreateTopicsResponseData response = new CreateTopicsResponseData().setThrottleTimeMs(random.nextInt());
        for (int i = random.nextInt(3); i >= 0; i--) {
            response.topics()
                    .add(new CreatableTopicResult()
                            .setName("topic-" + i)
                            .setTopicId(uuid())
                            .setErrorCode(error().error().code())
                            .setErrorMessage(text())
                            .setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                            .setNumPartitions(random.nextInt())
                            .setReplicationFactor((short) random.nextInt())
                            .setConfigs(list(() -> new CreatableTopicConfigs()
                                    .setName(text())
                                    .setValue(random.nextBoolean() ? text() : null)
                                    .setIsSensitive(random.nextBoolean()))));
        }
        return response;
    }

    CreatePartitionsTopic morePartitions() {
        return new CreatePartitionsTopic()
                .setName(text())
                .setCount(random.nextInt())
                .setAssignments(
                        random.nextBoolean()
                                ? null
                                : list(() -> new CreatePartitionsAssignment().setBrokerIds(list(random::nextInt))));
    }

    ConfigChange change() {
        OpType operation = OpType.values()[random.nextInt(OpType.values().length)];
        return new ConfigChange(operation, operation == OpType.DELETE ? null : text());
    }

    ConfigResource resource() {
        ConfigResource.Type[] types = ConfigResource.Type.values();
        return new ConfigResource(types[random.nextInt(types.length)], text());
    }

    ApiError error() {
        Errors[] errors = Errors.values();
        return new ApiError(errors[random.nextInt(errors.length)], random.nextBoolean() ? text() : null);
    }

    Process process() {
        return new Process(random.nextInt(), random.nextLong());
    }

    IdRange ids() {
        long first = random.nextLong(Long.MAX_VALUE / 2);
        return new IdRange(first, first + 1 + random.nextInt(1_000_000));
    }

    StreamSegment segment() {
        long start = random.nextLong(1L << 60);
        return new StreamSegment(
                random.nextLong(),
                start,
                start + 1 + random.nextInt(1000),
                random.nextLong(),
                random.nextLong(1L << 60),
                random.nextLong(),
                random.nextLong());
    }

    Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }

    String text() {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(12); i > 0; i--) {
            int[] letters = LETTERS.codePoints().toArray();
            text.appendCodePoint(letters[random.nextInt(letters.length)]);
        }
        return text.toString();
    }

    Set<String> strings() {
        return new LinkedHashSet<>(list(this::text));
    }

    <T> List<T> list(Supplier<T> element) {
        List<T> values = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            values.add(element.get());
        }
        return values;
    }

    <K, V> Map<K, V> map(Supplier<K> key, Supplier<V> value) {
        Map<K, V> values = new LinkedHashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            values.put(key.get(), value.get());
        }
        return values;
    }
}
