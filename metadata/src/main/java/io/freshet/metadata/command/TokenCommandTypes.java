// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Commands on delegation tokens: their numbers and how they are encoded. Kafka's messages are at fixed versions. */
public final class TokenCommandTypes {
    private static final int CREATE_VERSION = 3;
    private static final int VERSION = 2;

    public static final CommandType<TokenRequest<CreateDelegationTokenRequestData>, CreateDelegationTokenResponseData>
            CREATE_TOKEN = CommandType.of(
                    95,
                    "createDelegationToken",
                    MirrorWait.BEST_EFFORT,
                    tokenRequest(CreateDelegationTokenRequestData::new, CREATE_VERSION),
                    message(CreateDelegationTokenResponseData::new, CREATE_VERSION));

    public static final CommandType<TokenRequest<RenewDelegationTokenRequestData>, RenewDelegationTokenResponseData>
            RENEW_TOKEN = CommandType.of(
                            96,
                            "renewDelegationToken",
                            MirrorWait.BEST_EFFORT,
                            tokenRequest(RenewDelegationTokenRequestData::new, VERSION),
                            message(RenewDelegationTokenResponseData::new, VERSION))
                    .repeatable();

    /** A retry might report that the token does not exist. */
    public static final CommandType<TokenRequest<ExpireDelegationTokenRequestData>, ExpireDelegationTokenResponseData>
            EXPIRE_TOKEN = CommandType.of(
                    97,
                    "expireDelegationToken",
                    MirrorWait.BEST_EFFORT,
                    tokenRequest(ExpireDelegationTokenRequestData::new, VERSION),
                    message(ExpireDelegationTokenResponseData::new, VERSION));

    public static final List<CommandType<?, ?>> ALL = List.of(CREATE_TOKEN, RENEW_TOKEN, EXPIRE_TOKEN);

    private TokenCommandTypes() {}

    /**
     * Who asks for what.
     *
     * @param tokenId the token that the request is about, as the caller's node found it; empty if there is none
     */
    public record TokenRequest<M extends ApiMessage>(KafkaPrincipal requester, String tokenId, M request) {}

    private static <M extends ApiMessage> Codec<TokenRequest<M>> tokenRequest(Supplier<M> empty, int version) {
        return Codec.of(
                (out, requested) -> {
                    out.writeString(requested.requester().getPrincipalType());
                    out.writeString(requested.requester().getName());
                    out.writeString(requested.tokenId());
                    out.writeMessage(requested.request(), version);
                },
                in -> new TokenRequest<>(
                        new KafkaPrincipal(in.readString(), in.readString()),
                        in.readString(),
                        in.readMessage(empty.get(), version)));
    }

    private static <M extends ApiMessage> Codec<M> message(Supplier<M> empty, int version) {
        return Codec.of(
                (out, message) -> out.writeMessage(message, version), in -> in.readMessage(empty.get(), version));
    }
}
