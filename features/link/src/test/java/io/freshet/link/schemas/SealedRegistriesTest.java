// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.source.LinkKeys;
import io.freshet.link.source.SettingsCipher;
import io.freshet.link.state.Link;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SealedRegistriesTest {
    @Test
    void credentialsAreEncryptedAndBoundToTheirUrl(@TempDir Path directory) {
        SealedRegistries registries = new SealedRegistries(new SettingsCipher(new LinkKeys(directory, null)));
        String address = "https://alice:hunter2@registry:8081";
        Link link = registries.seal(new Link("old", "kafka:9092", "id", "", Link.Selection.NONE, 0, 0), address);

        assertThat(new String(PeerRequest.encode(link), StandardCharsets.UTF_8)).doesNotContain("hunter2");
        assertThat(new LinkRequests.Connect("old", null, null, null, new LinkRequests.Registry(address), false)
                        .toString())
                .contains("https://registry:8081")
                .doesNotContain("hunter2");
        assertThat(registries.open(link.withSelection(Link.Selection.NONE).withSealedSettings("")))
                .isEqualTo(address);
        Link redirected = link.withRegistry(
                new Link.Registry("https://other", link.registry().sealedAddress()));
        assertThatThrownBy(() -> registries.open(redirected)).hasMessageContaining("--source-registry");
    }

    @Test
    void anOlderEntryHasNoRegistry() {
        assertThat(PeerRequest.decode(StandardCharsets.UTF_8.encode("{\"name\":\"old\"}"), Link.class)
                        .registry())
                .isEqualTo(Link.Registry.NONE);
    }
}
