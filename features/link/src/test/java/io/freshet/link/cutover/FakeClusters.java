// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Two equal clusters with the topics a and b, a quorum and a clock. Each call is a step, before which a test can interfere. */
final class FakeClusters implements Clusters, Clock {
    static final TopicPartition A = new TopicPartition("a", 0);
    static final TopicPartition B = new TopicPartition("b", 0);

    final LinkStore store = new LinkStore(() -> this.entries, this::swap);
    final PhaseChanges changes = new PhaseChanges(store, () -> done(null), this, Randomness.secure());
    final Map<Gate, CompletableFuture<List<String>>> findings = new EnumMap<>(Gate.class);
    final Commands commands = new Commands(
            changes,
            this,
            new Gates((step, gate, link, topics, quietMs) -> findings.getOrDefault(gate, done(List.of())), this),
            this);
    final Map<TopicPartition, Integer> leaders = new HashMap<>(Map.of(A, 0, B, 0));
    final Map<TopicPartition, Long> localEnds = new HashMap<>(Map.of(A, 10L, B, 20L));
    final Map<TopicPartition, Long> sourceEnds = new HashMap<>(localEnds);
    final Map<String, String> topicIds = new HashMap<>(Map.of("a", "id", "b", "id"));
    final Set<TopicPartition> inTransaction = new HashSet<>();
    final List<String> steps = new ArrayList<>();

    Consumer<String> beforeStep = step -> {};
    BiFunction<String, Report, @Nullable Report> reportOfB = (step, report) -> report;

    /** Decides when a swap is applied, and what its caller learns. */
    Function<Supplier<Boolean>, CompletableFuture<Boolean>> quorum = swap -> done(swap.get());

    private CatalogEntries entries = CatalogEntries.NONE;
    private long nanos;

    FakeClusters(Phase phase) {
        LinkStore.Change change =
                store.change(store.current()).put(new Link("old", "", "", "", Link.Selection.NONE, 0, 0));
        topicIds.forEach(
                (name, id) -> change.put(LinkedTopic.copying(name, "old", id, 0).next(phase, 0, "")));
        change.commit().join();
        steps.clear();
    }

    static <T> CompletableFuture<T> done(@Nullable T value) {
        return CompletableFuture.completedFuture(value);
    }

    LinkedTopic topic(String name) {
        return Objects.requireNonNull(store.current().topic(name));
    }

    List<Phase> phases() {
        return List.of(topic("a").phase(), topic("b").phase());
    }

    void advance(long ms) {
        nanos += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /** Runs {@code action} once, before the step with this index. */
    void before(int index, Runnable action) {
        beforeStep = step -> {
            if (steps.size() == index + 1) {
                action.run();
            }
        };
    }

    private void step(String name) {
        steps.add(name);
        advance(400);
        beforeStep.accept(name);
    }

    private CompletableFuture<Boolean> swap(List<EntryChange> swap) {
        step("swap");
        return quorum.apply(() -> {
            if (swap.stream()
                    .allMatch(
                            change -> Objects.equals(entries.get(change.name()).orElse(null), change.expected()))) {
                swap.forEach(change -> entries = entries.with(change.name(), change.next()));
            }
            return swap.stream()
                    .allMatch(
                            change -> Objects.equals(entries.get(change.name()).orElse(null), change.next()));
        });
    }

    private CompletableFuture<Map<TopicPartition, Report>> reports(String step) {
        step(step);
        Map<TopicPartition, Report> reports = new HashMap<>();
        localEnds.forEach((partition, end) -> {
            long reached = Math.min(end, sourceEnds.getOrDefault(partition, 0L));
            boolean isReady = !step.equals("feeds") || reached == end;
            reports.put(
                    partition,
                    new Report(
                            topic(partition.topic()).epoch(),
                            leaders.getOrDefault(partition, 0),
                            isReady,
                            end,
                            reached,
                            ""));
        });
        reports.computeIfPresent(B, (partition, report) -> reportOfB.apply(step, report));
        return done(reports);
    }

    @Override
    public Map<TopicPartition, Integer> leaderEpochs(List<String> topics) {
        return of(topics, leaders);
    }

    private static <T> Map<TopicPartition, T> of(List<String> topics, Map<TopicPartition, T> all) {
        Map<TopicPartition, T> selected = new HashMap<>(all);
        selected.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        return selected;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Report>> writes(Link link) {
        return reports("writes");
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Report>> copies(Link link) {
        return reports("copies");
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Report>> feeds(Link link) {
        return reports("feeds");
    }

    @Override
    public CompletableFuture<SourceState> source(Link link, List<String> topics) {
        step("source");
        return done(new SourceState(Map.copyOf(topicIds), of(topics, sourceEnds), Set.copyOf(inTransaction)));
    }

    @Override
    public CompletableFuture<List<String>> limitGroupOffsets(Map<TopicPartition, Long> ends) {
        step("limit groups");
        return done(List.of());
    }

    @Override
    public CompletableFuture<List<String>> losses(Link link, List<String> topics) {
        step("losses");
        return done(List.of("Some are missing."));
    }

    @Override
    public CompletableFuture<List<String>> switchWarnings(Link link, List<String> topics) {
        return done(List.of());
    }

    @Override
    public CompletableFuture<List<String>> fence(Link link, List<String> topics) {
        return done(List.of());
    }

    @Override
    public CompletableFuture<List<String>> unfence(Link link, List<String> topics) {
        return link.selection().acls()
                ? CompletableFuture.failedFuture(new IllegalStateException("no route"))
                : done(List.of());
    }

    @Override
    public CompletableFuture<List<String>> followAcls(Link link) {
        return done(List.of());
    }

    @Override
    public CompletableFuture<Boolean> endScopes(Link link, boolean keepsAcls) {
        return done(true);
    }

    @Override
    public CompletableFuture<List<String>> revocations(Link link, List<String> topics) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<String>> watchSource(Link link) {
        return done(List.of());
    }

    @Override
    public boolean hasNarrowedAcls(Link link) {
        return false;
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }
}
