// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.broker.ownership.NewestObjects;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.LiveObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/** Visits this broker's share of the live objects again and again, within a budget of requests. Used by one thread. */
final class AuditPass {
    private static final int PAGE = 1000;

    /** A broker that has just started has more urgent work. */
    private static final int INITIAL_DEBT = 150;

    private final NewestObjects.Source objects;
    private final ToLongFunction<LiveObject> check;
    private final long minRequests;
    private final Randomness randomness;
    private final Deque<LiveObject> page = new ArrayDeque<>();
    private double budget = -INITIAL_DEBT;
    private long afterId = -1;
    private long spent;

    /**
     * @param check returns the number of its requests
     * @param minRequests what a whole pass is charged at least, so that a small cluster is not read continuously
     */
    AuditPass(NewestObjects.Source objects, ToLongFunction<LiveObject> check, long minRequests, Randomness randomness) {
        this.objects = objects;
        this.check = check;
        this.minRequests = minRequests;
        this.randomness = randomness;
        this.spent = minRequests;
    }

    void advance(double requests, LongPredicate isOwn) {
        budget = Math.min(budget, 0) + requests;
        while (budget > 0 && (!page.isEmpty() || loadPage())) {
            LiveObject object = page.remove();
            long cost = isOwn.test(object.objectId()) ? check.applyAsLong(object) : 0;
            budget -= (double) cost;
            spent += cost;
        }
    }

    /** The position is not saved. It starts at random, so that restarts do not favor the oldest objects. */
    private boolean loadPage() {
        if (afterId < 0) {
            long oldest = objects.objects(0, 1).stream()
                    .mapToLong(LiveObject::objectId)
                    .sum();
            long newest = NewestObjects.find(objects, 0, 1).stream()
                    .mapToLong(LiveObject::objectId)
                    .sum();
            afterId = oldest + randomness.nextLong(Math.max(1, newest - oldest));
        }
        page.addAll(objects.objects(afterId, PAGE));
        afterId = page.isEmpty() ? 0 : page.getLast().objectId();
        if (page.isEmpty()) {
            budget -= (double) Math.max(0, minRequests - spent);
            spent = 0;
        }
        return !page.isEmpty();
    }
}
