// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.image.ScramImage;
import org.apache.kafka.metadata.ScramCredentialData;
import org.jspecify.annotations.Nullable;

/** The users that log in by SCRAM, as the quorum has them; none until {@link #follow}. Safe for use by many threads. */
public final class ScramUsers {
    private final DelegationTokens tokens;
    private volatile Supplier<ScramImage> image = () -> ScramImage.EMPTY;

    public ScramUsers(DelegationTokens tokens) {
        this.tokens = tokens;
    }

    /** The delegation tokens that clients can authenticate with. */
    DelegationTokens tokens() {
        return tokens;
    }

    /** Reads the users from {@code present} from now on. */
    public void follow(Supplier<ScramImage> present) {
        image = present;
    }

    /** A view in the form that Kafka's callback handler asks. */
    CredentialCache.Cache<ScramCredential> by(String mechanism) {
        ScramMechanism kind = ScramMechanism.fromMechanismName(mechanism);
        return new CredentialCache.Cache<>(ScramCredential.class) {
            @Override
            public @Nullable ScramCredential get(String user) {
                ScramCredentialData found =
                        image.get().mechanisms().getOrDefault(kind, Map.of()).get(user);
                return found == null ? null : found.toCredential();
            }
        };
    }
}
