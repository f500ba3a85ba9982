// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import org.apache.kafka.image.MetadataImage;

/** A {@link SharedServices shared service}. While it is enabled, the balancer moves partitions to the zones of their producers. */
public interface ClientRouting {
    /** Whether clients are served by brokers of their own zone. */
    boolean isEnabled(MetadataImage image);
}
