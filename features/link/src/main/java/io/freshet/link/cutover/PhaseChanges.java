// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the phase of a set of topics atomically, and finds out what became of a change whose response was lost. Thread-safe. */
final class PhaseChanges {
    private static final Logger LOG = LoggerFactory.getLogger(PhaseChanges.class);
    private static final long SETTLE_MS = 30_000;

    private final LinkStore store;
    private final Supplier<CompletableFuture<Void>> barrier;
    private final Clock clock;
    private final Randomness randomness;

    PhaseChanges(LinkStore store, Supplier<CompletableFuture<Void>> barrier, Clock clock, Randomness randomness) {
        this.store = store;
        this.barrier = barrier;
        this.clock = clock;
        this.randomness = randomness;
    }

    /** A compare-and-swap from {@code seen} to {@code next}. It can be submitted any number of times and takes effect at most once. */
    record Change(Links seen, List<LinkedTopic> next) {
        boolean isAppliedIn(Links links) {
            return next.stream().allMatch(topic -> topic.equals(links.topic(topic.name())));
        }

        /** Epochs only grow, so a change that is impossible once stays so. */
        boolean isPossibleIn(Links links) {
            return next.stream().allMatch(topic -> Objects.equals(seen.topic(topic.name()), links.topic(topic.name())));
        }
    }

    static boolean holdsWrites(LinkedTopic topic) {
        return topic.phase() == Phase.SWITCHING || topic.phase() == Phase.RETURNING;
    }

    Links current() {
        return store.current();
    }

    /** Includes all that was committed before the call. */
    Links latest(Deadline deadline) {
        deadline.await("reading the link from the metadata quorum", barrier.get());
        return store.current();
    }

    Change prepare(Links seen, List<LinkedTopic> topics, Phase phase) {
        String id = randomness.nextUuid().toString();
        long nowMs = clock.wallMs();
        return new Change(
                seen, topics.stream().map(topic -> topic.next(phase, nowMs, id)).toList());
    }

    CompletableFuture<Boolean> submit(Change change) {
        LinkStore.Change swap = store.change(change.seen());
        change.next().forEach(swap::put);
        return swap.commit();
    }

    /** Returns topics that one change has held to the phase they came from. */
    CompletableFuture<Boolean> revert(Links seen, List<LinkedTopic> held) {
        return submit(prepare(seen, held, held.get(0).phase() == Phase.SWITCHING ? Phase.COPYING : Phase.SWITCHED));
    }

    /** Retries until the change is applied or impossible, and returns whether it is the topics' latest. INDETERMINATE after the deadline. */
    boolean apply(Change change, Deadline deadline) {
        settle(deadline, () -> change.isPossibleIn(store.current()) ? Optional.of(submit(change)) : Optional.empty());
        return change.isAppliedIn(store.current());
    }

    /**
     * Reverts {@code hold} unless something else has ended it. Reading the topics could not show that a commit in flight has failed. After
     * this, it can no longer take effect, so the result is final. INDETERMINATE if the quorum stays unavailable.
     */
    Links release(Change hold) {
        settle(new Deadline(clock, SETTLE_MS), () -> {
            Links now = store.current();
            List<LinkedTopic> held = hold.next().stream()
                    .filter(topic -> topic.equals(now.topic(topic.name())))
                    .toList();
            return held.isEmpty() ? Optional.empty() : Optional.of(revert(now, held));
        });
        return store.current();
    }

    /** {@code attempt} returns nothing once the applied state shows the outcome. */
    private static void settle(Deadline deadline, Supplier<Optional<CompletableFuture<Boolean>>> attempt) {
        for (var swap = attempt.get(); swap.isPresent(); swap = attempt.get()) {
            try {
                if (deadline.await("updating the metadata quorum", swap.get())) {
                    return;
                }
            } catch (FreshetException e) {
                LOG.debug("Failed to change the phase of linked topics", e);
            }
            if (deadline.isOver()) {
                throw new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "The metadata quorum did not confirm the change, so its outcome is unknown. All of the topics"
                                + " changed, or none. Run freshet link status, or retry the command.");
            }
            Threads.pause(Duration.ofMillis(50));
        }
    }
}
