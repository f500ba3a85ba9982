// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.state.Link.Selection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Changes of what a link copies. All failures are INVALID. */
final class Selections {
    private Selections() {}

    /** Adding the pattern of an exclusion also ends that exclusion. */
    static Selection plus(Selection old, Selection more) {
        return checked(new Selection(
                union(old.topics(), more.topics()),
                union(old.groups(), more.groups()),
                old.acls() || more.acls(),
                old.quotas() || more.quotas(),
                without(old.excludedTopics(), more.topics())));
    }

    static Selection minus(Selection old, Selection less) {
        return checked(new Selection(
                without(old.topics(), less.topics()),
                without(old.groups(), less.groups()),
                old.acls() && !less.acls(),
                old.quotas() && !less.quotas(),
                union(old.excludedTopics(), less.excludedTopics())));
    }

    static void requirePatterns(Selection old, Selection less) {
        List<String> unknown = union(without(less.topics(), old.topics()), without(less.groups(), old.groups()));
        if (!unknown.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The link has no pattern '" + unknown.get(0) + "'; it copies " + old.describe()
                            + ". To stop copying some of the topics that a pattern matches, use freshet link exclude");
        }
    }

    /** The topics that {@code less} refers to, unless what remains still selects them. */
    static Predicate<String> dropped(Selection less, Selection remaining) {
        Predicate<String> isKept = matcher(remaining.topics())
                .and(matcher(remaining.excludedTopics()).negate());
        return matcher(less.topics()).or(matcher(less.excludedTopics())).and(isKept.negate());
    }

    private static Predicate<String> matcher(List<String> patterns) {
        return patterns.isEmpty() ? name -> false : Patterns.anyOf(patterns);
    }

    private static Selection checked(Selection selection) {
        List.of(selection.topics(), selection.groups(), selection.excludedTopics())
                .forEach(Patterns::anyOf);
        return selection;
    }

    private static List<String> union(List<String> some, List<String> more) {
        return Stream.concat(some.stream(), more.stream()).distinct().toList();
    }

    private static List<String> without(List<String> some, List<String> less) {
        Set<String> removed = Set.copyOf(less);
        return some.stream().filter(pattern -> !removed.contains(pattern)).toList();
    }
}
