// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.partition.WriteMode;
import io.freshet.broker.partition.WriteRules;
import io.freshet.common.runtime.Scheduler;
import io.freshet.link.context.LinkContext;
import io.freshet.link.context.LinkPart;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Makes partitions obey the phases of their topics, and runs a {@link LinkCopier} for each link. Thread-safe. */
public final class CopyManager implements LinkPart {
    private static final long CHECK_INTERVAL_MS = 250;

    private final LinkContext context;
    private final Map<String, LinkCopier> copiers = new ConcurrentHashMap<>();
    private Scheduler.@Nullable Cancellable checks;

    public CopyManager(LinkContext context) {
        this.context = context;
        FeatureContext broker = context.broker();
        WriteRules rules = broker.topics().partitions().writeRules();
        rules.useMessages(
                partition -> partition
                        + " belongs to a cluster link that does not allow this append now; retry, or see freshet link status",
                partition -> "A cluster link needs the records of " + partition
                        + ". See freshet link status, and retry later.");
        rules.useModes(topic -> modeOf(context.store().current().topic(topic)));
        rules.useSourceLookup(new SourceOffsets(context));
        broker.endpoints().peerRequests().add(CopyStatuses.SUBJECT, request -> {
            LinkCopier copier = copiers.get(request.parameters().getOrDefault(CopyStatuses.LINK, ""));
            return CompletableFuture.completedFuture(
                    new CopyStatuses.Report(copier == null ? List.of() : copier.statuses()));
        });
    }

    private static WriteMode modeOf(@Nullable LinkedTopic topic) {
        if (topic == null || topic.phase().acceptsWrites()) {
            return WriteMode.OPEN;
        }
        return topic.phase().isCopied() ? WriteMode.COPIED : WriteMode.HELD;
    }

    @Override
    public synchronized void onServing() {
        checks = context.broker().services().scheduler().scheduleRepeatedly(CHECK_INTERVAL_MS, this::followLinks);
    }

    private synchronized void followLinks() {
        if (checks == null) {
            return;
        }
        Links links = context.store().current();
        copiers.forEach((name, copier) -> {
            if (links.link(name).isEmpty()) {
                copiers.remove(name);
                copier.close();
            }
        });
        for (Link link : links.all()) {
            if (!copiers.containsKey(link.name())) {
                LinkCopier copier = new LinkCopier(context, link.name());
                copiers.put(link.name(), copier);
                copier.start();
            }
        }
    }

    @Override
    public synchronized void close() {
        if (checks != null) {
            checks.cancel();
            checks = null;
        }
        copiers.values().forEach(LinkCopier::close);
    }
}
