// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.log.MetadataLog;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.ControlRecord;
import org.junit.jupiter.api.Test;

class MirrorWriterTest {
    private static final String CLUSTER = "c";

    private final MirrorStore store = new MirrorReaderTest.HeapStore();
    private final MirrorBacklog backlog = new MirrorBacklog();
    private final Queue<Runnable> responses = new ArrayDeque<>();
    private Set<Integer> voters = Set.of();
    private boolean isClaimed = true;

    @Test
    void aVoterThatIsAddedWhileItsRemovalIsBeingWrittenIsRecorded() {
        MirrorWriter writer = writer();
        commitVoters(writer, 1, 2, 3);
        deliverResponses();

        commitVoters(writer, 2, 3);
        commitVoters(writer, 1, 2, 3);
        deliverResponses();

        assertThat(writer.endOffset()).isEqualTo(3);
        assertThat(MirrorVoters.read(store, CLUSTER).join()).isEqualTo("1@host:1,2@host:2,3@host:3");
    }

    @Test
    void aLaterStallIsNotBlamedOnAnErrorFromBeforeTheLastWrite() {
        isClaimed = false;
        MirrorWriter writer = writer();
        commitVoters(writer, 1, 2, 3);
        deliverResponses();
        assertThat(writer.lastError()).contains("storage.uri");

        isClaimed = true;
        writer.await(backlog.end().offset());
        deliverResponses();

        assertThat(writer.endOffset()).isEqualTo(1);
        assertThat(writer.lastError()).isEqualTo("no response yet");
    }

    private void commitVoters(MirrorWriter writer, Integer... ids) {
        voters = Set.of(ids);
        backlog.add(Batch.control(backlog.end().offset(), 1, 0, 1, List.of(ControlRecord.of(new VotersRecord()))));
        writer.writeUpTo(backlog.end().offset());
    }

    private void deliverResponses() {
        while (!responses.isEmpty()) {
            responses.remove().run();
        }
    }

    private MirrorWriter writer() {
        MirrorHost host = stub(MirrorHost.class, (self, method, arguments) -> switch (method.getName()) {
            case "onMetadataThread" -> responses.add((Runnable) arguments[0]);
            default -> throw new AssertionError(method);
        });
        MetadataLog log = stub(MetadataLog.class, (self, method, arguments) -> switch (method.getName()) {
            case "hasOtherVoters" -> true;
            case "voterIds" -> voters;
            case "voter" -> Optional.of(new Node((int) arguments[0], "host", (int) arguments[0]));
            default -> throw new AssertionError(method);
        });
        MirrorSession session = new MirrorSession(
                store,
                CLUSTER,
                new Uuid(1, 2),
                Optional.empty(),
                MirrorPosition.EMPTY,
                () -> CompletableFuture.completedFuture(isClaimed));
        return new MirrorWriter(
                MirrorSettings.of(MirrorMode.ASYNC, session, (delayMs, task) -> () -> {}),
                host,
                log,
                backlog,
                1,
                Clock.system(),
                new SimpleMeterRegistry().counter("segments"));
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
