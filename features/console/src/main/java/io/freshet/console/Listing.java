// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * One page of a long list, sorted and cut here: what goes to the browser does not grow with the cluster.
 *
 * @param total rows that the filter lets through
 * @param page of this one, from 1
 * @param silent brokers whose part is missing, and why
 * @param isPartial whether brokers are still being asked: the next request, moments later, knows more
 */
record Listing<T>(List<T> rows, int total, int page, int pages, Map<Integer, String> silent, boolean isPartial) {
    static final int ROWS = 100;

    /**
     * The page that a URL's parameters ask for: {@code filter} is a part of the name, {@code sort} one of {@code orders}, a minus before it
     * turns it round, {@code page} counts from 1.
     *
     * @throws FreshetException INVALID for an order or a page that is none
     */
    static <T> Listing<T> of(
            List<T> all,
            Function<T, String> name,
            Map<String, Comparator<T>> orders,
            String usual,
            Map<String, String> parameters,
            Map<Integer, String> silent) {
        String filter = parameters.getOrDefault("filter", "").toLowerCase(Locale.ROOT);
        String sort = parameters.getOrDefault("sort", usual);
        boolean isReversed = sort.startsWith("-");
        Comparator<T> order = orders.get(isReversed ? sort.substring(1) : sort);
        if (order == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "sort=" + sort + " is invalid; valid values are "
                            + String.join(", ", new TreeSet<>(orders.keySet())));
        }
        Comparator<T> byName = Comparator.comparing(name);
        List<T> found = all.stream()
                .filter(row -> filter.isEmpty()
                        || name.apply(row).toLowerCase(Locale.ROOT).contains(filter))
                .sorted((isReversed ? order.reversed() : order).thenComparing(byName))
                .toList();
        int pages = Math.max(1, (found.size() + ROWS - 1) / ROWS);
        int page = Math.min(pages, page(parameters.getOrDefault("page", "1")));
        List<T> rows = found.subList((page - 1) * ROWS, Math.min(found.size(), page * ROWS));
        return new Listing<>(rows, found.size(), page, pages, silent, false);
    }

    Listing<T> partial(boolean isSo) {
        return new Listing<>(rows, total, page, pages, silent, isSo);
    }

    private static int page(String text) {
        try {
            return Math.max(1, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            throw new FreshetException(ErrorKind.INVALID, "page=" + text + " is not a number", e);
        }
    }
}
