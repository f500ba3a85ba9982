// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fields that a producer writes at one time.
 *
 * @param paths the fields that are present, if their parents are
 * @param widened the numeric fields that have fractions in JSON, or are a {@code long} instead of an {@code int} in a schema
 */
record Shape(Set<String> paths, Set<String> widened) {
    /** Every record with fields has these, with values of the usual kind. */
    static final Set<String> FIXED = Set.of("id", "user", "shard", "at");

    static Shape first(Plan plan, RandomGenerator random) {
        Set<String> paths = new HashSet<>(FIXED);
        paths.addAll(List.of("price", "title", "email", "customer.phone"));
        candidates(plan).stream().filter(_ -> random.nextInt(5) < 2).forEach(paths::add);
        return new Shape(paths, Set.of());
    }

    /** Adds, removes and widens a few fields. */
    Shape drift(Plan plan, RandomGenerator random) {
        Set<String> nextPaths = new HashSet<>(paths);
        Set<String> nextWidened = new HashSet<>(widened);
        for (String path : candidates(plan)) {
            if (random.nextInt(100) < (paths.contains(path) ? 4 : 15) && !nextPaths.remove(path)) {
                nextPaths.add(path);
            }
            if (random.nextInt(100) < 10) {
                nextWidened.add(path);
            }
        }
        return new Shape(nextPaths, nextWidened);
    }

    Shape with(String path) {
        return new Shape(Stream.concat(paths.stream(), Stream.of(path)).collect(Collectors.toSet()), widened);
    }

    /** A struct always has its field {@code name}, so that it is not empty. */
    List<Field> childrenOf(Field struct) {
        return struct.children().stream()
                .filter(child -> paths.contains(child.path())
                        || child.name().equals("name")
                        || struct.path().equals(Field.WIDE))
                .toList();
    }

    boolean isInt(Field field) {
        return field.kind() == Field.Kind.INT && !widened.contains(field.path());
    }

    private static List<String> candidates(Plan plan) {
        boolean isJson = plan.format() == Format.json;
        return Field.ROOT
                .all()
                .skip(1)
                .filter(field -> !FIXED.contains(field.path()) && !field.path().startsWith(Field.WIDE))
                .filter(field -> isJson || !field.path().equals("cart"))
                .filter(field -> field.kind() != Field.Kind.ANY
                        || (isJson && plan.declared().containsKey(field.path())))
                .map(Field::path)
                .distinct()
                .toList();
    }
}
