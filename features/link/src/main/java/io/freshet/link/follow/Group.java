// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.api.InternalGroups;

/** A share group, or a group of any protocol that commits offsets. */
public record Group(String name, boolean isShare) {
    /** Holds the {@link Baseline}s of this group. */
    Group baselines() {
        return new Group(InternalGroups.of(name), false);
    }

    @Override
    public String toString() {
        return name;
    }
}
