// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.ConfigValidator;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry;
import java.util.List;
import java.util.Map;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * The inputs of commands other than the cluster state.
 *
 * @param defaultPartitions the partition count of a new topic if the request specifies none
 * @param defaultReplicationFactor the reported replication factor if the request specifies none
 * @param schema types, defaults and synonyms of configuration keys
 * @param staticConfig this node's configuration, for the values that are returned when a topic is created
 * @param removalStepSegments how many segments of deleted topics one command removes at most
 */
public record CommandInputs(
        Clock clock,
        Randomness randomness,
        int defaultPartitions,
        short defaultReplicationFactor,
        ConfigValidator validator,
        KafkaConfigSchema schema,
        Map<String, Object> staticConfig,
        int removalStepSegments) {
    private static final int DEFAULT_REMOVAL_STEP_SEGMENTS = 4_000;

    public CommandInputs {
        staticConfig = Map.copyOf(staticConfig);
    }

    long undoRetentionMs(Speculation state) {
        return state.undo().retentionMs(state.image(), staticConfig);
    }

    /** The records that set the mark with this {@link UndoEntry.Lowered#subject}, unless undo is off. */
    List<ApiMessageAndVersion> keepExpiring(Speculation state, Object subject) {
        long retentionMs = undoRetentionMs(state);
        return retentionMs == 0
                ? List.of()
                : List.of(UndoCodec.put(new UndoEntry.Lowered(subject.toString(), clock.wallMs() + retentionMs)));
    }

    /** The same with the default step. */
    public CommandInputs(
            Clock clock,
            Randomness randomness,
            int defaultPartitions,
            short defaultReplicationFactor,
            ConfigValidator validator,
            KafkaConfigSchema schema,
            Map<String, Object> staticConfig) {
        this(
                clock,
                randomness,
                defaultPartitions,
                defaultReplicationFactor,
                validator,
                schema,
                staticConfig,
                DEFAULT_REMOVAL_STEP_SEGMENTS);
    }
}
