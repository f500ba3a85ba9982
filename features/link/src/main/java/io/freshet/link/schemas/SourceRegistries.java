// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import io.freshet.broker.api.AuditLog;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.link.context.LinkContext;
import io.freshet.link.source.SettingsCipher;
import io.freshet.link.state.Link;
import io.freshet.link.state.Links;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.schemas.access.BuiltInRegistry;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryService.Request;
import io.freshet.schemas.copy.RegistryApi;
import io.freshet.schemas.copy.RegistryCopy;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the registries of links with this cluster's. Thread-safe; it blocks. */
public final class SourceRegistries {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_ADDRESS_LENGTH = 4_000;

    private final LinkContext context;
    private final SealedRegistries sealed;
    private final LinkedSubjects subjects;

    /** By link. They keep their OAuth tokens. */
    private final Map<String, Opened> opened = new ConcurrentHashMap<>();

    private record Opened(Link.Registry registry, RegistryApi api) {}

    public SourceRegistries(LinkContext context, SettingsCipher sealing) {
        this.context = context;
        sealed = new SealedRegistries(sealing);
        subjects = new LinkedSubjects(context.store()::current);
    }

    /**
     * Verifies the connection, reserves the source's IDs, and returns {@code link} with this registry.
     *
     * @param address with its credentials; empty for no registry
     */
    public Link connect(Link link, String address) {
        if (address.isBlank()) {
            return link.withRegistry(Link.Registry.NONE);
        }
        if (address.length() > MAX_ADDRESS_LENGTH) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--source-registry and its credentials may have at most " + MAX_ADDRESS_LENGTH + " characters");
        }
        RegistryCopy.following(open(address), target(link), subjects::isCopied).begin();
        return sealed.seal(link, address);
    }

    LinkedSubjects subjects() {
        return subjects;
    }

    /** A new pass. */
    RegistryCopy copy(Link link) {
        Opened known = opened.get(link.name());
        if (known == null || !known.registry.equals(link.registry())) {
            known = new Opened(link.registry(), open(sealed.open(link)));
            opened.put(link.name(), known);
        }
        return RegistryCopy.following(known.api, target(link), subjects::isCopied);
    }

    /** Releases the credentials that no link has any more. Does not block. */
    void retain(Links links) {
        opened.entrySet()
                .removeIf(entry -> links.link(entry.getKey())
                        .filter(link -> link.registry().equals(entry.getValue().registry))
                        .isEmpty());
    }

    private RegistryApi open(String address) {
        AllowedRegistries.of(context.broker().config().kafka())
                .rejection(address, "--source-registry")
                .ifPresent(reason -> {
                    throw new FreshetException(ErrorKind.INVALID, reason);
                });
        return RegistryApi.source(
                RegistryAddress.parse(address), context.broker().services().clock());
    }

    private RegistryApi target(Link link) {
        RegistryCaller caller = new LinkCaller(link.name());
        return RegistryApi.own(call -> Waiting.on(
                "A request to the schema registry",
                TIMEOUT,
                BuiltInRegistry.of(context.broker())
                        .handleStored(
                                new Request(call.method(), call.path(), call.parameters(), call.body(), caller))));
    }

    /** The user who gave the link its registry had the permission to import. */
    private record LinkCaller(String link) implements RegistryCaller {
        @Override
        public boolean allows(Action action, String subject) {
            return true;
        }

        @Override
        public void require(Action action, String subject) {}

        @Override
        public void requireOperator() {}

        @Override
        public void audit(String change) {
            AuditLog.write("Link " + link + " " + change);
        }
    }
}
