// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import io.freshet.common.FreshetException;
import io.freshet.link.source.SettingsCipher;
import io.freshet.link.source.SourceSettings;
import io.freshet.link.state.Link;
import io.freshet.schemas.api.RegistryAddress;
import java.util.Map;

/** Encrypts the credentials of a link's registry like its other credentials, bound to the registry's URL. Thread-safe; it may block. */
public record SealedRegistries(SettingsCipher sealing) {
    private static final String ADDRESS = "address";

    /** Returns {@code link} with this registry. */
    Link seal(Link link, String address) {
        RegistryAddress parsed = RegistryAddress.parse(address);
        Link plain = link.withRegistry(new Link.Registry(parsed.toString(), ""));
        if (parsed.properties().isEmpty()) {
            return plain;
        }
        Link sealed = sealing.seal(envelope(plain), new SourceSettings(Map.of(ADDRESS, address)));
        return link.withRegistry(new Link.Registry(parsed.toString(), sealed.sealedSettings()));
    }

    /** The URL with its credentials. UNAVAILABLE if this broker does not have the key. */
    String open(Link link) {
        try {
            return sealing.open(envelope(link))
                    .values()
                    .getOrDefault(ADDRESS, link.registry().url());
        } catch (FreshetException e) {
            throw new FreshetException(
                    e.kind(),
                    "Cannot decrypt the credentials for the schema registry of link " + link
                            + ". If this persists, check" + " link.secret, or run freshet link update " + link
                            + " --source-registry URL with the credentials",
                    e);
        }
    }

    /** The registry in the form that {@link SettingsCipher} and the exchange of keys take. */
    public static Link envelope(Link link) {
        return new Link(
                link.name(),
                link.registry().url(),
                link.sourceClusterId(),
                link.registry().sealedAddress(),
                Link.Selection.NONE,
                0,
                0);
    }
}
