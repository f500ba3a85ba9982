// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import java.util.List;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;

/** Commands on who may do what: their numbers and how they are encoded. Kafka's messages are at fixed versions. */
public final class AclCommandTypes {
    private static final int VERSION = 3;

    /** An ACL that is there already is not written again, so this may be repeated. */
    public static final CommandType<CreateAclsRequestData, CreateAclsResponseData> CREATE_ACLS = CommandType.of(
                    92,
                    "createAcls",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (out, request) -> out.writeMessage(request, VERSION),
                            in -> in.readMessage(new CreateAclsRequestData(), VERSION)),
                    Codec.of(
                            (out, response) -> out.writeMessage(response, VERSION),
                            in -> in.readMessage(new CreateAclsResponseData(), VERSION)))
            .repeatable();

    public static final CommandType<DeleteAclsRequestData, DeleteAclsResponseData> DELETE_ACLS = CommandType.of(
            93,
            "deleteAcls",
            MirrorWait.BEST_EFFORT,
            Codec.of(
                    (out, request) -> out.writeMessage(request, VERSION),
                    in -> in.readMessage(new DeleteAclsRequestData(), VERSION)),
            Codec.of(
                    (out, response) -> out.writeMessage(response, VERSION),
                    in -> in.readMessage(new DeleteAclsResponseData(), VERSION)));

    public static final List<CommandType<?, ?>> ALL = List.of(CREATE_ACLS, DELETE_ACLS);

    private AclCommandTypes() {}
}
