// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;

/** The command on how much clients may use: its number and how it is encoded. Kafka's messages are at fixed versions. */
public final class QuotaCommandTypes {
    private static final int VERSION = 1;

    /** Sets values, so this may be repeated. */
    public static final CommandType<AlterClientQuotasRequestData, AlterClientQuotasResponseData> ALTER_CLIENT_QUOTAS =
            CommandType.of(
                            98,
                            "alterClientQuotas",
                            MirrorWait.BEST_EFFORT,
                            Codec.of(
                                    (out, request) -> out.writeMessage(request, VERSION),
                                    in -> in.readMessage(new AlterClientQuotasRequestData(), VERSION)),
                            Codec.of(
                                    (out, response) -> out.writeMessage(response, VERSION),
                                    in -> in.readMessage(new AlterClientQuotasResponseData(), VERSION)))
                    .repeatable();

    public static final List<CommandType<?, ?>> ALL = List.of(ALTER_CLIENT_QUOTAS);

    private QuotaCommandTypes() {}
}
