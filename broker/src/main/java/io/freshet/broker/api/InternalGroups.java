// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

/** The groups in which a link stores what it knows about another group. They are not listed, and have no lag. */
public final class InternalGroups {
    /** Its hash code is 0, so both groups have the same coordinator. It is part of the stored format. */
    private static final String PREFIX = "__freshet-link-asfohgw:";

    private InternalGroups() {}

    public static String of(String group) {
        return PREFIX + group;
    }

    public static boolean includes(String group) {
        return group.startsWith(PREFIX);
    }
}
