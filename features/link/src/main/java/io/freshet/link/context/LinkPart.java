// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.context;

/** A part of linking, with the life cycle of a feature. It runs threads only while a link exists. */
public interface LinkPart extends AutoCloseable {
    /** Called once, when the broker accepts clients. Must not block. */
    default void onServing() {}

    @Override
    void close();
}
