// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;

/** The owner chooses it, so that a duplicate of a session's first request cannot re-create a session that the reader still uses. */
record SessionId(long brokerEpoch, long number) {
    /** Asks for a new session. */
    static final SessionId NONE = new SessionId(0, 0);

    WireWriter write(WireWriter out) {
        return out.writeUnsigned(brokerEpoch).writeUnsigned(number);
    }

    static SessionId read(WireReader in) {
        return new SessionId(in.readUnsigned(), in.readUnsigned());
    }
}
