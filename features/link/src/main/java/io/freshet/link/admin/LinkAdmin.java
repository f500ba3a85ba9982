// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.link.access.OpenAccess;
import io.freshet.link.admin.LinkRequests.Changed;
import io.freshet.link.context.LinkContext;
import io.freshet.link.forward.ProducerIdRanges;
import io.freshet.link.schemas.SealedRegistries;
import io.freshet.link.schemas.SourceRegistries;
import io.freshet.link.source.KeyExchange;
import io.freshet.link.source.SettingsCipher;
import io.freshet.link.source.SourceSettings;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.Links;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates and changes links. Thread-safe; it blocks. */
final class LinkAdmin {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LinkContext context;
    private final SettingsCipher sealing;
    private final KeyExchange keys;
    private final SourceRegistries registries;
    private volatile String creating = "";

    LinkAdmin(LinkContext context, SettingsCipher sealing, KeyExchange keys, SourceRegistries registries) {
        this.context = context;
        this.sealing = sealing;
        this.keys = keys;
        this.registries = registries;
    }

    synchronized Changed create(LinkRequests.Connect request) {
        String name = request.link();
        if (!NAME.matcher(name).matches()) {
            throw invalid(
                    "The name of a link must have 1 to 64 letters, digits, '.', '_' or '-', and begin with a letter or digit");
        }
        String bootstrap = SourceProbe.normalize(Objects.requireNonNullElse(request.bootstrap(), ""));
        long rate = rate(request.maxBytesPerSecond(), 0);
        Links seen = latest(context);
        if (seen.link(name).isPresent() || !seen.topicsOf(name).isEmpty()) {
            throw invalid(
                    "Link " + name + " already exists; use freshet link update or delete, or choose another name");
        }
        SourceSettings settings = Objects.requireNonNullElse(request.settings(), SourceSettings.NONE);
        String clusterId = SourceProbe.clusterId(name, bootstrap, settings);
        if (clusterId.equals(context.broker().metadata().clusterId())) {
            throw invalid("The source at " + bootstrap + " has this cluster's ID, " + clusterId
                    + ". --source must be the cluster to copy from, and --bootstrap-server the Freshet cluster");
        }
        requireChoice(settings, request.allowsOpenAccess() || isRehearsal(name));
        Link draft = withRegistry(
                sealing.seal(new Link(name, bootstrap, clusterId, "", Link.Selection.NONE, rate, 0), settings),
                request);
        creating = name;
        try {
            long idsEnd =
                    await("Separating the producer IDs of the clusters", ProducerIdRanges.separate(context, draft));
            keys.share(draft);
            commit(context.store()
                    .change(seen)
                    .put(new Link(
                            name,
                            bootstrap,
                            clusterId,
                            draft.sealedSettings(),
                            draft.selection(),
                            rate,
                            idsEnd,
                            draft.registry(),
                            request.allowsOpenAccess())));
        } finally {
            creating = "";
        }
        return changed(
                draft,
                "Created link " + name + " to cluster " + clusterId + " at " + bootstrap
                        + ". Select what to copy with: freshet link add " + name + " --topics REGEX --groups REGEX");
    }

    /** Whether the link exists or is being created. */
    boolean isKnown(String name) {
        return creating.equals(name) || context.store().current().link(name).isPresent();
    }

    Changed add(LinkRequests.Add request) {
        Link.Selection more = request.selection();
        if (more.equals(Link.Selection.NONE)) {
            throw invalid("Specify at least one of --topics, --groups, --acls and --quotas");
        }
        Links seen = latest(context);
        Link link = seen.require(request.link());
        List<String> own = List.of(link.name());
        if (isRehearsal(link.name()) && !more.equals(new Link.Selection(own, own, false, false))) {
            throw invalid(
                    "Link " + link
                            + " belongs to a rehearsal and copies only its own topic and group; create a link with another name");
        }
        Link.Selection next = Selections.plus(link.selection(), more);
        commit(context.store().change(seen).put(link.withSelection(next)));
        return changed(
                link,
                "Link " + link + " now copies " + next.describe() + ". Follow the progress with: freshet link status "
                        + link);
    }

    Changed update(LinkRequests.Connect request) {
        SourceSettings settings = request.settings();
        if (request.bootstrap() == null
                && settings == null
                && request.maxBytesPerSecond() == null
                && request.registry() == null
                && !request.allowsOpenAccess()) {
            throw invalid(
                    "Specify at least one of --source, --source-config, --source-registry, --max-bytes-per-second and "
                            + OpenAccess.OPTION);
        }
        Links seen = latest(context);
        Link old = seen.require(request.link());
        String bootstrap = request.bootstrap() == null ? old.bootstrap() : SourceProbe.normalize(request.bootstrap());
        Link link = new Link(
                old.name(),
                bootstrap,
                old.sourceClusterId(),
                old.sealedSettings(),
                old.selection(),
                rate(request.maxBytesPerSecond(), old.maxBytesPerSecond()),
                old.localProducerIdsEnd(),
                old.registry(),
                old.allowsOpenAccess() || request.allowsOpenAccess());
        if (settings == null && !bootstrap.equals(old.bootstrap())) {
            if (!old.sealedSettings().isEmpty()) {
                throw invalid("The stored credentials of link " + old + " are only valid for " + old.bootstrap()
                        + "; add --source-config to change the address");
            }
            settings = SourceSettings.NONE;
        }
        if (settings != null) {
            String clusterId = SourceProbe.clusterId(old.name(), bootstrap, settings);
            if (!clusterId.equals(old.sourceClusterId())) {
                throw invalid("The cluster at " + bootstrap + " has the ID " + clusterId + ", but link " + old
                        + " was created for " + old.sourceClusterId() + "; create another link for that cluster");
            }
            // Credentials can always be rotated; status reports a missing choice.
            requireChoice(settings, link.allowsOpenAccess() || context.sources().authenticates(old));
            link = sealing.seal(link, settings);
            keys.share(link);
        }
        commit(context.store().change(seen).put(withRegistry(link, request)));
        return changed(link, "Updated link " + link + ".");
    }

    private void requireChoice(SourceSettings settings, boolean isAllowed) {
        Optional<String> warning = OpenAccess.of(context.broker()).warning();
        if (settings.authenticates() && !isAllowed && warning.isPresent()) {
            throw invalid(warning.get() + " Configure authentication and authorization in this cluster, or add "
                    + OpenAccess.OPTION);
        }
    }

    /** Such a link reaches only its temporary topic, so it exposes nothing. */
    static boolean isRehearsal(String link) {
        return link.startsWith(Link.REHEARSAL_PREFIX);
    }

    private Link withRegistry(Link link, LinkRequests.Connect request) {
        LinkRequests.Registry registry = request.registry();
        if (registry == null) {
            return link;
        }
        Link next = registries.connect(link, registry.address());
        keys.share(SealedRegistries.envelope(next));
        return next;
    }

    private static long rate(@Nullable Long wanted, long otherwise) {
        if (wanted != null && wanted < 0) {
            throw invalid("--max-bytes-per-second must be positive, or 0 for no limit");
        }
        return wanted == null ? otherwise : wanted;
    }

    /** Includes every change that was acknowledged before, by any broker. */
    static Links latest(LinkContext context) {
        await(
                "Reading the links from the metadata quorum",
                context.broker().metadata().controller().barrier());
        return context.store().current();
    }

    static void commit(LinkStore.Change change) {
        if (!await("Storing the link", change.commit())) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Another command changed the link at the same time; check freshet link status, then retry");
        }
    }

    static <T> T await(String what, CompletableFuture<T> future) {
        return Waiting.on(what, TIMEOUT, future);
    }

    private static Changed changed(Link link, String message) {
        return new Changed(link.name(), link.sourceClusterId(), message, List.of());
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
