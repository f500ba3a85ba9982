// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** Replaces a record for another broker in the log of a broker-only node. It has no fields, and is never in a voter's log. */
public final class OmittedRecord extends FreshetRecord {
    static final short API_KEY = FIRST_API_KEY + 20;

    public OmittedRecord() {
        super(API_KEY);
    }

    @Override
    public short since() {
        return FreshetVersion.SCALE;
    }

    @Override
    int sizeBytes() {
        return 0;
    }

    @Override
    void encode(Writable out) {}

    @Override
    void decode(Readable in) {}

    @Override
    public String toString() {
        return "OmittedRecord()";
    }
}
