// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.recovery.backup.CompleteTransactions.Commit;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the groups of one partition of {@code __consumer_offsets} that may be ahead of their output, because log compaction has removed the
 * evidence. Brokers upload in order, so it checks only the last such transaction of each producer. Used by one thread.
 */
final class UnverifiedGroups {
    private final CompleteTransactions transactions;
    private final Map<Long, Commit> withoutDecision = new HashMap<>();
    private final Map<Long, Commit> withoutOffsets = new HashMap<>();
    private final Map<Long, Set<String>> groupsByProducer = new HashMap<>();
    private final Map<String, Long> lastCommitMs = new HashMap<>();

    UnverifiedGroups(CompleteTransactions transactions) {
        this.transactions = transactions;
    }

    /** Called for the commit markers in order, with the groups of their remaining offsets. */
    void add(Commit commit, Collection<String> groups, boolean mayLackOffsets) {
        if (transactions.lacksDecision(commit)) {
            withoutDecision.put(commit.producerId(), commit);
        }
        if (mayLackOffsets) {
            withoutOffsets.put(commit.producerId(), commit);
        }
        for (String group : groups) {
            groupsByProducer
                    .computeIfAbsent(commit.producerId(), id -> new HashSet<>())
                    .add(group);
            lastCommitMs.put(group, commit.timeMs());
        }
    }

    Set<String> find() {
        return Stream.concat(
                        withoutDecision.values().stream().filter(commit -> !transactions.isProven(commit)),
                        withoutOffsets.values().stream().filter(commit -> !transactions.includes(commit)))
                .flatMap(this::groupsOf)
                .collect(Collectors.toSet());
    }

    /** If no offset of the producer remains, any later transaction can have replaced them. */
    private Stream<String> groupsOf(Commit commit) {
        Set<String> known = groupsByProducer.get(commit.producerId());
        return known != null
                ? known.stream()
                : lastCommitMs.entrySet().stream()
                        .filter(last -> last.getValue() >= commit.timeMs())
                        .map(Map.Entry::getKey);
    }
}
