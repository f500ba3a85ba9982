// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import static io.freshet.metadata.remote.FakeHost.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.command.Codec;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.CommandTypes;
import io.freshet.metadata.command.MirrorWait;
import io.freshet.metadata.command.StreamCommandTypes;
import io.freshet.metadata.remote.CommandRouting.Limits;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the destination, retries and result of one call at a time. */
class RoutedControllerTest {
    private static final int HERE = 1;
    private static final Limits LIMITS = new Limits(10_000, 4_000, 20, 500, 1_000, 3);

    private final ManualTime time = new ManualTime();
    private final FakeHost host = new FakeHost(HERE);
    private final ScriptedChannel channel = new ScriptedChannel();
    private final List<Integer> ranHere = new ArrayList<>();
    private final CommandType<Integer, Integer> once = CommandType.of(
            900, "once", MirrorWait.NONE, Codec.of(WireWriter::writeInt, WireReader::readInt), responseCodec());
    private final CommandType<Integer, Integer> repeatable = once.repeatable();
    private final CommandType<Integer, Integer> urgent = repeatable.notLogged().urgent();
    private final RoutedController controller = new RoutedController(
            host, new CommandRouting(channel, time, time, new MaximumJitter(), new SimpleMeterRegistry(), LIMITS));

    /** Makes every backoff as long as it can be. */
    private static final class MaximumJitter implements Randomness {
        @Override
        public long nextLong() {
            return 0;
        }

        @Override
        public long nextLong(long bound) {
            return bound - 1;
        }
    }

    RoutedControllerTest() {
        runsHere(host);
    }

    private void runsHere(FakeHost node) {
        node.runs((type, requested) -> {
            ranHere.add((Integer) requested);
            return CompletableFuture.completedFuture((Integer) requested + 1);
        });
    }

    private static Codec<Integer> responseCodec() {
        return Codec.of(WireWriter::writeInt, WireReader::readInt);
    }

    @Test
    void runsHereWhileThisNodeLeads() {
        host.leader(HERE, 1);
        assertThat(controller.submit(once, 5)).isCompletedWithValue(6);
        assertThat(channel.sent).isEmpty();
        assertThat(time.pending()).isZero();
    }

    @Test
    void completesWhenTheCommandIsAppliedHere() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only().respond(done(6, 40));
        assertThat(call).isNotDone();
        host.apply(40);
        assertThat(call).isCompletedWithValue(6);
        assertThat(time.pending()).isZero();
        assertThat(ranHere).isEmpty();
    }

    @Test
    void waitsForNothingIfTheCommandIsNotInTheLog() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once.notLogged(), 5);
        channel.only().respond(done(6, 40));
        assertThat(call).isCompletedWithValue(6);
    }

    @Test
    void whatIsNotAppliedHereInTimeIsIndeterminate() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only().respond(done(6, 40));
        time.advance(LIMITS.withinMs());
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INDETERMINATE);
        assertThat(failure(call)).hasMessageContaining("has not applied offset 40");
    }

    @Test
    void whatWasNotDeliveredIsTriedAgainUntilTheDeadline() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        for (int i = 0; i < 5; i++) {
            channel.last().fail(ErrorKind.UNAVAILABLE, "refused");
            assertThat(call).isNotDone();
            time.advance(LIMITS.longestPauseMs());
            assertThat(channel.sent).hasSize(i + 2);
        }
        channel.last().fail(ErrorKind.UNAVAILABLE, "refused");
        channel.failAllWith = ErrorKind.UNAVAILABLE;
        time.advance(LIMITS.withinMs());
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        assertThat(failure(call))
                .hasMessageContaining("once did not complete within 10000 ms")
                .hasMessageContaining("refused");
    }

    @Test
    void pausesGrowUpToALimit() {
        host.leader(2, 1);
        channel.failAllWith = ErrorKind.UNAVAILABLE;
        CompletableFuture<Integer> call = controller.submit(once, 5);
        time.advance(20);
        assertThat(channel.sent).hasSize(2);
        time.advance(39);
        assertThat(channel.sent).hasSize(2);
        time.advance(1);
        assertThat(channel.sent).hasSize(3);
        time.advance(80 + 160 + 320 + 500 + 500);
        assertThat(channel.sent).hasSize(8);
        assertThat(call).isNotDone();
    }

    @Test
    void aLostResponseIsIndeterminateAndNotRepeated() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only().fail(ErrorKind.INDETERMINATE, "connection lost");
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INDETERMINATE);
        time.advance(LIMITS.withinMs());
        assertThat(channel.sent).hasSize(1);
    }

    @Test
    void aLostResponseOfARepeatableCommandIsAskedForAgain() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(repeatable, 5);
        channel.only().fail(ErrorKind.INDETERMINATE, "connection lost");
        time.advance(LIMITS.longestPauseMs());
        assertThat(channel.sent).hasSize(2);
        channel.last().respond(done(6, 0));
        assertThat(call).isCompletedWithValue(6);
    }

    @Test
    void aRepeatableCommandThatWasOnceLostEndsAsIndeterminate() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(repeatable, 5);
        channel.only().fail(ErrorKind.INDETERMINATE, "connection lost");
        channel.failAllWith = ErrorKind.UNAVAILABLE;
        time.advance(LIMITS.withinMs());
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INDETERMINATE);
    }

    @Test
    void aDamagedResponseIsALostOne() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only().respond(ByteBuffer.allocate(30));
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INDETERMINATE);
    }

    @Test
    void aResponseOfAnotherShapeIsALostOne() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only()
                .respond(CommandCodec.encodeDone(StreamCommandTypes.TRIM_STREAM, (short) 0, 1, CommandType.Done.DONE));
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INDETERMINATE);
    }

    @Test
    void leavesALeaderThatWasReplacedIfItMayRepeat() {
        host.leader(2, 1);
        CompletableFuture<Integer> withLongTimeout = controller.submit(once, 5);
        CompletableFuture<Integer> call = controller.submit(repeatable, 5);
        host.leader(-1, 2);
        controller.onLeaderChange();
        assertThat(channel.sent).hasSize(2);
        host.leader(3, 2);
        controller.onLeaderChange();
        assertThat(channel.sent).hasSize(3);
        assertThat(channel.last().to).isEqualTo(node(3));
        channel.sent.get(1).respond(done(1000, 0));
        assertThat(call).as("the old leader's answer").isNotDone();
        channel.last().respond(done(6, 0));
        assertThat(call).isCompletedWithValue(6);
        channel.sent.get(0).respond(done(7, 0));
        assertThat(withLongTimeout).isCompletedWithValue(7);
    }

    @Test
    void waitsForALeaderAndGoesOnAtOnce() {
        CompletableFuture<Integer> call = controller.submit(once, 5);
        time.advance(LIMITS.withinMs() / 2);
        assertThat(channel.sent).isEmpty();
        host.leader(3, 4);
        controller.onLeaderChange();
        assertThat(channel.only().to).isEqualTo(node(3));
        channel.only().respond(done(6, 0));
        assertThat(call).isCompletedWithValue(6);
    }

    @Test
    void runsHereWhenThisNodeIsElectedMeanwhile() {
        host.leader(2, 1);
        channel.failAllWith = ErrorKind.UNAVAILABLE;
        CompletableFuture<Integer> call = controller.submit(once, 5);
        host.leader(HERE, 2);
        controller.onLeaderChange();
        assertThat(call).isCompletedWithValue(6);
        assertThat(ranHere).containsExactly(5);
        time.advance(LIMITS.withinMs());
        assertThat(ranHere).hasSize(1);
    }

    @Test
    void whatThisNodeHasNotFinishedInTimeIsIndeterminate() {
        CommandType<Integer, Integer> endless =
                CommandType.of(902, "endless", MirrorWait.NONE, once.request(), responseCodec());
        host.runs((type, requested) -> new CompletableFuture<>());
        CompletableFuture<Integer> call = controller.submit(endless, 5);
        host.leader(HERE, 1);
        controller.onLeaderChange();
        time.advance(LIMITS.withinMs());
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INDETERMINATE);
    }

    @Test
    void failsWithoutALeaderWhenTheTimeIsOver() {
        CompletableFuture<Integer> call = controller.submit(once.within(2_000), 5);
        time.advance(1_999);
        assertThat(call).isNotDone();
        time.advance(1);
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        assertThat(failure(call)).hasMessageContaining("no leader");
    }

    @Test
    void followsTheLeaderThatANodeNamesIfItIsNews() {
        host.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only().respond(CommandCodec.encode(new ControllerResponse.NotLeading(2, Optional.of(node(3)))));
        assertThat(channel.last().to).isEqualTo(node(3));
        channel.last().respond(CommandCodec.encode(new ControllerResponse.NotLeading(3, Optional.of(node(4)))));
        assertThat(channel.sent).as("only one such step without a pause").hasSize(2);
        time.advance(LIMITS.longestPauseMs());
        assertThat(channel.last().to).isEqualTo(node(2));
        channel.last().respond(CommandCodec.encode(new ControllerResponse.NotLeading(1, Optional.of(node(4)))));
        assertThat(channel.sent).hasSize(3);
        host.leader(3, 4);
        controller.onLeaderChange();
        channel.last().respond(done(6, 0));
        assertThat(call).isCompletedWithValue(6);
    }

    @Test
    void anUrgentCommandFindsTheLeaderAtOtherVoters() {
        host.leader(2, 1);
        host.voters(HERE, 2, 3, 4);
        CompletableFuture<Integer> call = controller.submit(urgent, 5);
        time.advance(249);
        assertThat(channel.only().to).isEqualTo(node(2));
        time.advance(1);
        assertThat(channel.last().to).isEqualTo(node(3));
        channel.last().respond(CommandCodec.encode(new ControllerResponse.NotLeading(1, Optional.of(node(2)))));
        time.advance(100);
        assertThat(channel.last().to).isEqualTo(node(4));
        channel.last().respond(CommandCodec.encode(new ControllerResponse.NotLeading(2, Optional.of(node(3)))));
        assertThat(host.named()).containsExactly("3 in 2");
        assertThat(channel.sent).hasSize(4);
        assertThat(channel.last().to).isEqualTo(node(3));
        channel.sent.get(0).respond(done(1000, 0));
        assertThat(call).as("the old leader's answer").isNotDone();
        channel.last().respond(done(6, 0));
        assertThat(call).isCompletedWithValue(6);
        assertThat(time.pending()).isZero();
    }

    @Test
    void anUrgentCommandIsDoneByAVoterThatLeadsByNow() {
        host.leader(2, 1);
        host.voters(2, 3);
        channel.failAllWith = ErrorKind.UNAVAILABLE;
        CompletableFuture<Integer> call = controller.submit(urgent, 5);
        time.advance(200);
        channel.failAllWith = null;
        time.advance(50);
        Sending scouting = channel.sent.stream()
                .filter(one -> one.to.equals(node(3)))
                .findFirst()
                .orElseThrow();
        scouting.respond(done(6, 0));
        assertThat(call).isCompletedWithValue(6);
        int sent = channel.sent.size();
        time.advance(LIMITS.withinMs());
        assertThat(channel.sent).hasSize(sent);
    }

    @Test
    void nobodyElseIsAskedForWhatTheLeaderServesInTimeOrWhatCanWait() {
        host.leader(2, 1);
        host.voters(HERE, 2, 3);
        CompletableFuture<Integer> urgently = controller.submit(urgent, 5);
        channel.only().respond(done(6, 0));
        assertThat(urgently).isCompletedWithValue(6);
        controller.submit(repeatable, 5);
        time.advance(1_000);
        assertThat(channel.sent).hasSize(2);
    }

    @Test
    void errorsKeepTheirKind() {
        host.leader(2, 1);
        for (ErrorKind kind : ErrorKind.values()) {
            CompletableFuture<Integer> call = controller.submit(once, 5);
            channel.last().respond(CommandCodec.encode(new ControllerResponse.Failed(kind, "as there")));
            if (kind == ErrorKind.UNAVAILABLE) {
                assertThat(call).isNotDone();
                channel.last().respond(done(1, 0));
                time.advance(LIMITS.longestPauseMs());
                channel.last().respond(done(1, 0));
                assertThat(call).isCompletedWithValue(1);
            } else {
                assertThat(failure(call).kind()).isEqualTo(kind);
                assertThat(failure(call)).hasMessage("as there");
            }
        }
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.last().respond(CommandCodec.encode(ControllerResponse.of(new TopicExistsException("is there"))));
        assertThat(call.handle((response, error) -> FreshetException.unwrap(error))
                        .join())
                .isInstanceOf(TopicExistsException.class)
                .hasMessage("is there");
    }

    @Test
    void fallsBackToTheVersionThatTheOtherNodeKnows() {
        host.leader(2, 1);
        CommandType<Integer, Integer> newer = new CommandType<>(
                once.id(),
                "once",
                MirrorWait.NONE,
                (short) 3,
                Codec.of(
                        (out, requested) -> {
                            out.writeInt(requested);
                            if (out.version() >= 3) {
                                out.writeString("more");
                            }
                        },
                        WireReader::readInt),
                responseCodec(),
                requested -> false,
                true,
                0,
                false);
        FakeHost other = new FakeHost(2);
        runsHere(other);
        other.leader(2, 1);
        CommandService older = service(other, List.of(once.atVersion(2)));
        CompletableFuture<Integer> call = controller.submit(newer, 5);
        channel.only().respond(older.handle(channel.only().command).join());
        assertThat(channel.sent).hasSize(2);
        channel.last().respond(older.handle(channel.last().command).join());
        assertThat(call).isCompletedWithValue(6);
    }

    @Test
    void reportsWhomToUpgradeIfTheOtherNodeDoesNotKnowTheCommand() {
        host.leader(2, 1);
        FakeHost other = new FakeHost(2);
        runsHere(other);
        other.leader(2, 1);
        CompletableFuture<Integer> call = controller.submit(once, 5);
        channel.only()
                .respond(
                        service(other, List.of()).handle(channel.only().command).join());
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.INVALID);
        assertThat(failure(call))
                .hasMessageContaining("Controller node 2 does not support")
                .hasMessageContaining("upgrade");
        assertThat(ranHere).isEmpty();
    }

    @Test
    void aServiceRejectsCommandsOfOtherClustersAndNodesThatDoNotLead() {
        CommandService service = service(host, List.of(once));
        host.leader(3, 7);
        ByteBuffer mine = CommandCodec.encode(once, (short) 0, FakeHost.CLUSTER, 5);
        assertThat(CommandCodec.response("once", service.handle(mine).join()))
                .isEqualTo(new ControllerResponse.NotLeading(7, Optional.of(node(3))));
        host.leader(HERE, 8);
        ByteBuffer foreign = CommandCodec.encode(once, (short) 0, "another", 5);
        assertThat(CommandCodec.response("once", service.handle(foreign).join()))
                .isInstanceOfSatisfying(ControllerResponse.Failed.class, failed -> {
                    assertThat(failed.kind()).isEqualTo(ErrorKind.INVALID);
                    assertThat(failed.message()).contains("cluster another");
                });
        assertThat(CommandCodec.response(
                        "once", service.handle(ByteBuffer.allocate(3)).join()))
                .isInstanceOfSatisfying(
                        ControllerResponse.Failed.class,
                        failed -> assertThat(failed.kind()).isEqualTo(ErrorKind.INVALID));
        assertThat(ranHere).isEmpty();
    }

    @Test
    void rejectsWhatIsTooLargeAndTooMuch() {
        host.leader(2, 1);
        CommandType<String, Integer> large = CommandType.of(
                901,
                "large",
                MirrorWait.NONE,
                Codec.of(WireWriter::writeString, WireReader::readString),
                responseCodec());
        assertThat(failure(controller.submit(large, "x".repeat(1_000))).kind()).isEqualTo(ErrorKind.INVALID);
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < LIMITS.maxWaiting(); i++) {
            calls.add(controller.submit(once, i));
        }
        assertThat(failure(controller.submit(once, 9)).kind()).isEqualTo(ErrorKind.THROTTLED);
        channel.last().respond(done(1, 0));
        assertThat(calls.get(2)).isCompleted();
        assertThat(controller.submit(once, 9)).isNotDone();
    }

    @Test
    void closingFailsWhatIsInProgress() {
        CompletableFuture<Integer> waiting = controller.submit(once, 5);
        host.leader(2, 1);
        CompletableFuture<Integer> sent = controller.submit(once, 5);
        controller.close();
        assertThat(failure(waiting).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        assertThat(failure(sent).kind()).isEqualTo(ErrorKind.INDETERMINATE);
        assertThat(failure(controller.submit(once, 5)).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        assertThat(channel.isClosed).isTrue();
        time.advance(LIMITS.withinMs());
        assertThat(channel.sent).hasSize(1);
    }

    private static CommandService service(FakeHost host, List<CommandType<?, ?>> types) {
        return new CommandService(host, CommandTypes.of(types), new SimpleMeterRegistry());
    }

    private ByteBuffer done(int response, long offset) {
        return CommandCodec.encodeDone(once, (short) 0, offset, response);
    }

    private static FreshetException failure(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return (FreshetException)
                call.handle((response, error) -> FreshetException.unwrap(error)).join();
    }

    /** Holds sent commands until the test responds. */
    private static final class ScriptedChannel implements CommandChannel {
        private final List<Sending> sent = new ArrayList<>();
        private @Nullable ErrorKind failAllWith;
        private boolean isClosed;

        @Override
        public CompletableFuture<ByteBuffer> send(Node to, ByteBuffer command, long timeoutMs) {
            Sending sending = new Sending(to, command, new CompletableFuture<>());
            sent.add(sending);
            if (failAllWith != null) {
                sending.fail(failAllWith, "refused");
            }
            return sending.respond;
        }

        private Sending only() {
            assertThat(sent).hasSize(1);
            return sent.get(0);
        }

        private Sending last() {
            return sent.get(sent.size() - 1);
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private record Sending(Node to, ByteBuffer command, CompletableFuture<ByteBuffer> respond) {
        private void respond(ByteBuffer bytes) {
            respond.complete(bytes);
        }

        private void fail(ErrorKind kind, String message) {
            respond.completeExceptionally(new FreshetException(kind, message));
        }
    }
}
