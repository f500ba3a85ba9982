// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.UndoEntry;
import io.freshet.metadata.undo.UndoState;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/** This process's part in the metadata quorum: voter or observer. Safe for use by many threads. */
public interface MetadataNode extends AutoCloseable {
    /** The newest applied image of Kafka's own metadata (topics, partitions with leader = owner, configs, brokers, …). */
    MetadataImage image();

    /** Streams and objects as applied here. */
    Manifests manifests();

    /** The entries of the catalog of tables as applied here; {@link ClusterController#barrier} before it makes them the newest. */
    default CatalogEntries catalog() {
        return CatalogEntries.NONE;
    }

    /** The entries of cluster links as applied here; never older than {@link #image}. The same object is returned until they change. */
    default CatalogEntries links() {
        return CatalogEntries.NONE;
    }

    /** The deletions that can be undone; never older than {@link #image}. The same object is returned until they change. */
    default UndoState undo() {
        return UndoState.NONE;
    }

    /** Completes when none of these topics is closing any more. {@link ClusterController#deleteTopics} can complete before that. */
    default CompletableFuture<Void> closed(Collection<Uuid> topicIds) {
        MetadataImage image = image();
        UndoState undo = undo();
        // The entries are applied before the image, so a topic that is no longer closing may still be in the image.
        boolean isOpen = topicIds.stream()
                .anyMatch(id -> image.topics().getTopic(id) != null
                        && (undo.get(UndoEntry.Closing.class, id).isPresent()
                                || undo.get(DeletedTopic.class, id).isPresent()));
        return isOpen
                ? awaitOffset(image.offset() + 1).thenCompose(next -> closed(topicIds))
                : CompletableFuture.completedFuture(null);
    }

    /** The schema registry as applied here; the caller closes it. Throws UNAVAILABLE while a snapshot replaces the state. */
    default RegistryView registry() {
        return RegistryView.EMPTY;
    }

    /** Whether {@link #manifests()} knows every manifest and object; else those of the streams that this broker leads only. */
    default boolean keepsEverything() {
        return true;
    }

    /**
     * Completes when the manifest of a stream that this broker leads can be read here. Fails with UNAVAILABLE if that lasts
     * longer than half a minute or the stream is led elsewhere: look at the image again.
     */
    default CompletableFuture<Void> manifestKept(long streamId) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Accepts commands. A node that is not the active controller sends them there; one without a way to other nodes fails
     * them with UNAVAILABLE naming the leader.
     */
    ClusterController controller();

    /**
     * Completes when the metadata mirror contains everything that this node has applied, or is off or stalled. Fails with
     * UNAVAILABLE if the quorum has no leader.
     */
    default CompletableFuture<Void> mirrored() {
        return CompletableFuture.completedFuture(null);
    }

    /** As {@link #mirrored}, but stops waiting for a slow store after half a second. For the replicated WAL. */
    default CompletableFuture<Void> mirroredBriefly() {
        return mirrored();
    }

    /**
     * Adds a listener. It first receives the current image with a delta from the empty image, and then every change in order. It is called
     * on the metadata thread and must not block.
     */
    void addListener(ImageListener listener);

    /** Completes when this node has applied the log up to {@code offset} and notified the listeners. */
    CompletableFuture<Void> awaitOffset(long offset);

    /** Completes when a leader is known and this node has caught up with what was committed when it started. */
    CompletableFuture<Void> ready();

    /**
     * Completes with the reason if this node can go on no more: it keeps its last state and takes no commands until the
     * process is started again. A node that cannot fail never completes it.
     */
    default CompletableFuture<Throwable> fault() {
        return new CompletableFuture<>();
    }

    /** The node that was the active controller until its process seemed to end a few seconds ago; -1 if there is none. */
    default int lostControllerId() {
        return -1;
    }

    /** The cluster id that this node's directory was formatted with. */
    String clusterId();

    @Override
    void close();

    /** Hears of image changes. */
    interface ImageListener {
        void onChange(MetadataDelta delta, MetadataImage image);
    }
}
