// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.FreshetException;
import io.freshet.metadata.state.ClusterState.FrozenState;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;

/** The metadata node as its mirror needs it. All but {@link #onMetadataThread} is called on the metadata thread. */
public interface MirrorHost {
    /** Runs {@code task} on the metadata thread; false if the node has stopped. From any thread. */
    boolean onMetadataThread(Runnable task);

    /** Runs {@code task} on the snapshot thread; false if the node has stopped. */
    boolean onSnapshotThread(Runnable task);

    /** The applied cluster image. From any thread. */
    MetadataImage image();

    /** Commits a no-op record; fails if this node is not the leader. */
    CompletableFuture<Void> proveLeadership();

    /** The state as it is now. Close it. */
    FrozenState freeze();

    /** The bucket has not responded for some time, so commands must be rejected with {@code reason}. */
    void stalled(FreshetException reason);

    /** The bucket is responding again. */
    void resumed();

    /** The mirror has got another owner, or is damaged: the node must end. */
    void ended(FreshetException reason);
}
