// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.RegistryCommit;
import io.freshet.rpc.WireReader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** One commit of the schema registry: length int, then the encoding of {@link RegistryCommit}. It is parsed only if it is applied. */
public final class RegistryRecord extends FreshetRecord {
    static final short API_KEY = FIRST_API_KEY + 17;

    private byte[] encoded = new byte[0];

    RegistryRecord() {
        super(API_KEY);
    }

    public RegistryRecord(RegistryCommit commit) {
        this();
        ByteBuffer bytes = commit.encode();
        encoded = new byte[bytes.remaining()];
        bytes.get(encoded);
    }

    public RegistryCommit commit() {
        return RegistryCommit.read(new WireReader("a schema registry record", (short) 0, ByteBuffer.wrap(encoded)));
    }

    @Override
    public short since() {
        return FreshetVersion.REGISTRY;
    }

    @Override
    int sizeBytes() {
        return Integer.BYTES + encoded.length;
    }

    @Override
    void encode(Writable out) {
        out.writeInt(encoded.length);
        out.writeByteArray(encoded);
    }

    @Override
    void decode(Readable in) {
        encoded = in.readArray(in.readInt());
    }

    @Override
    public String toString() {
        return "RegistryRecord(bytes=" + encoded.length + ")";
    }
}
