// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import io.freshet.metadata.CatalogEntries;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LinkedSubjectsTest {
    private CatalogEntries entries = CatalogEntries.NONE;
    private final LinkStore store = new LinkStore(() -> entries, changes -> {
        changes.forEach(change -> entries = entries.with(change.name(), change.next()));
        return CompletableFuture.completedFuture(true);
    });

    @Test
    void aSubjectInAContextFollowsItsTopic() {
        store.change(store.current())
                .put(new Link("old", "", "", "", Link.Selection.NONE, 0, 0)
                        .withRegistry(new Link.Registry("http://localhost", "")))
                .put(LinkedTopic.copying("orders", "old", "", 0))
                .put(LinkedTopic.copying("done", "old", "", 0).next(Phase.FINISHED, 0, ""))
                .commit()
                .join();
        LinkedSubjects subjects = new LinkedSubjects(store::current);

        assertThat(subjects.isCopied(":.eu:orders-value")).isTrue();
        assertThat(subjects.rejection(":.eu:orders-value", "AVRO", "", Map.of()))
                .isPresent();
        assertThat(subjects.isCopied(":.eu:done-key")).isFalse();
        assertThat(subjects.rejection(":.eu:done-key", "AVRO", "", Map.of())).isEmpty();
    }
}
