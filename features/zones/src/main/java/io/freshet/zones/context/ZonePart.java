// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.context;

/** A part of the feature. It registers its handlers when it is created, before clients are accepted. */
public interface ZonePart extends AutoCloseable {
    @Override
    void close();
}
