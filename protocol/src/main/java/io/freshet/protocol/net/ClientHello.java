// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.netty.buffer.ByteBuf;

/** Looks at the first record that a TLS client sends (RFC 8446, 4.1.2 and 5.1), and leaves it in its buffer. */
final class ClientHello {
    private static final int HANDSHAKE = 22;
    private static final int LENGTH_POSITION = 3;
    private static final int HEADER_BYTES = 5;
    private static final int MAX_RECORD_BYTES = 16 << 10;

    /** Type and length of the message, a version that means nothing, and random bytes. */
    private static final int FIXED_BYTES = 1 + 3 + 2 + 32;

    private static final int SUPPORTED_VERSIONS = 43;
    private static final int TLS_1_3 = 0x0304;

    private ClientHello() {}

    /** Whether {@code received} may be the start of a hello, and more of its record is to come. */
    static boolean isIncomplete(ByteBuf received) {
        return received.readableBytes() < HEADER_BYTES || received.readableBytes() < HEADER_BYTES + length(received);
    }

    /** False also for what is no hello, and for one that names its versions in a later record. */
    static boolean offersTls13(ByteBuf received) {
        ByteBuf hello = received.slice(received.readerIndex() + HEADER_BYTES, length(received));
        try {
            hello.skipBytes(FIXED_BYTES);
            hello.skipBytes(hello.readUnsignedByte()); // session id
            hello.skipBytes(hello.readUnsignedShort()); // cipher suites
            hello.skipBytes(hello.readUnsignedByte()); // compression methods
            hello.skipBytes(Short.BYTES); // length of the extensions
            while (hello.readUnsignedShort() != SUPPORTED_VERSIONS) {
                hello.skipBytes(hello.readUnsignedShort());
            }
            hello.skipBytes(Short.BYTES); // length of this extension
            ByteBuf versions = hello.readSlice(hello.readUnsignedByte());
            while (versions.isReadable()) {
                if (versions.readUnsignedShort() == TLS_1_3) {
                    return true;
                }
            }
            return false;
        } catch (IndexOutOfBoundsException recordEnds) {
            return false;
        }
    }

    /** Of the record's content; 0 if it is no record of a handshake. */
    private static int length(ByteBuf received) {
        int length = received.getUnsignedShort(received.readerIndex() + LENGTH_POSITION);
        return received.getByte(received.readerIndex()) == HANDSHAKE && length <= MAX_RECORD_BYTES ? length : 0;
    }
}
