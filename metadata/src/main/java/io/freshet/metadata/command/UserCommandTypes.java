// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;

/** Commands on who may log in: their numbers and how they are encoded. Kafka's messages are at fixed versions. */
public final class UserCommandTypes {
    private static final int VERSION = 0;

    /** A retry would report that the deleted credentials do not exist. */
    public static final CommandType<AlterUserScramCredentialsRequestData, AlterUserScramCredentialsResponseData>
            ALTER_SCRAM_CREDENTIALS = CommandType.of(
                    94,
                    "alterScramCredentials",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (out, request) -> out.writeMessage(request, VERSION),
                            in -> in.readMessage(new AlterUserScramCredentialsRequestData(), VERSION)),
                    Codec.of(
                            (out, response) -> out.writeMessage(response, VERSION),
                            in -> in.readMessage(new AlterUserScramCredentialsResponseData(), VERSION)));

    /** A repeat would report the imported users as existing. */
    public static final CommandType<List<UserScramCredentialRecord>, List<String>> IMPORT_SCRAM_CREDENTIALS =
            CommandType.of(
                    73,
                    "importScramCredentials",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (out, credentials) -> out.writeList(
                                    credentials, (to, credential) -> to.writeMessage(credential, VERSION)),
                            in -> in.readList(from -> from.readMessage(new UserScramCredentialRecord(), VERSION))),
                    Codec.of(
                            (out, users) -> out.writeList(users, WireWriter::writeString),
                            in -> in.readList(WireReader::readString)));

    public static final List<CommandType<?, ?>> ALL = List.of(ALTER_SCRAM_CREDENTIALS, IMPORT_SCRAM_CREDENTIALS);

    private UserCommandTypes() {}
}
