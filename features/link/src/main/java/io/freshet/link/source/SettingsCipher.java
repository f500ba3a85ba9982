// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.link.LinkDefinition;
import io.freshet.link.state.Link;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.config.types.Password;

/**
 * Encrypts the settings of a link as {@code KEY_ID:base64(nonce, ciphertext, tag)} with AES-256-GCM. The link's name, address and source
 * cluster ID are authenticated, so the settings cannot be used with another address. Thread-safe; it may block.
 */
public record SettingsCipher(LinkKeys keys) {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    /** With the keys of this broker. */
    public static SettingsCipher of(ServerConfig config) {
        Password secret = config.kafka().getPassword(LinkDefinition.LINK_SECRET);
        return new SettingsCipher(
                new LinkKeys(config.metadataDirectory().resolve("link-keys"), secret == null ? null : secret.value()));
    }

    /** Returns {@code link} with these settings, encrypted with a new key. */
    public Link seal(Link link, SourceSettings settings) {
        if (settings.values().isEmpty()) {
            return link.withSealedSettings("");
        }
        String keyId = keys.create();
        Randomness random = Randomness.secure();
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putLong(random.nextLong())
                .putInt((int) random.nextLong())
                .array();
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, keys.find(keyId).orElseThrow(), nonce, link)
                    .doFinal(PeerRequest.encode(settings));
            byte[] sealed = ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                    .put(nonce)
                    .put(encrypted)
                    .array();
            return link.withSealedSettings(keyId + ":" + Base64.getEncoder().encodeToString(sealed));
        } catch (GeneralSecurityException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot encrypt the settings of link " + link, e);
        }
    }

    /** UNAVAILABLE if this broker does not have the right key. */
    public SourceSettings open(Link link) {
        if (link.sealedSettings().isEmpty()) {
            return SourceSettings.NONE;
        }
        String keyId = keyId(link);
        byte[] key = keys.find(keyId).orElseThrow(() -> unreadable(link));
        try {
            byte[] sealed = Base64.getDecoder().decode(link.sealedSettings().substring(keyId.length() + 1));
            byte[] plain = cipher(Cipher.DECRYPT_MODE, key, sealed, link)
                    .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
            return PeerRequest.decode(ByteBuffer.wrap(plain), SourceSettings.class);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unreadable(link);
        }
    }

    /** Empty if the link has no settings. */
    static String keyId(Link link) {
        return link.sealedSettings()
                .substring(0, Math.max(0, link.sealedSettings().indexOf(':')));
    }

    private static FreshetException unreadable(Link link) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Cannot decrypt the credentials of link " + link + ": "
                        + (LinkKeys.isDerived(keyId(link))
                                ? "link.secret is not the one that encrypted them. Correct it, or"
                                : "no broker has supplied their key yet. If this persists,")
                        + " run freshet link update " + link + " --source-config FILE");
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce, Link link) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(PeerRequest.encode(List.of(link.name(), link.bootstrap(), link.sourceClusterId())));
        return cipher;
    }
}
