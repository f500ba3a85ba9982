// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** The responses to metadata commands, as release 0.3.0 encodes them. */
class ReleasedResponsesTest {
    @Test
    void errors() {
        check(
                new ControllerResponse.Failed(ErrorKind.FENCED, "old"),
                "465243410001000100000000000000082db13ef903000000036f6c64");
        check(
                new ControllerResponse.Rejected((short) 36, null),
                "465243410001000200000000000000065fc0e2a20024ffffffff");
        check(
                new ControllerResponse.NotLeading(7, Optional.of(new Node(2, "h", 9093))),
                "46524341000100030000000000000011372ed10b0000000700000002000000016800002385");
    }

    private static void check(ControllerResponse response, String hex) {
        ByteBuffer encoded = CommandCodec.encode(response);
        assertThat(HexFormat.of().formatHex(Utils.toArray(encoded))).isEqualTo(hex);
        assertThat(CommandCodec.response("a command", encoded)).isEqualTo(response);
    }
}
