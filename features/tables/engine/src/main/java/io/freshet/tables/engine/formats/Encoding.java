// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.util.Optional;

/** How one version of a subject encodes values that have no schema ID. It is compared only with versions of the same format. */
interface Encoding {
    /** What follows from two schemas alone about bytes that fit the newer one. */
    enum Overlap {
        /** They do not fit the older one. */
        NONE,
        /** If they also fit the older one, they have the same meaning. */
        SAME_ROW,
        /** Only decoding them with both can decide. */
        UNKNOWN
    }

    /** The meaning that some bytes have in this version. */
    interface Reading {
        DecodedValue value();

        /** The value if the subject has a newer version, whose names the columns must keep. */
        default DecodedValue supersededValue() {
            return value();
        }

        /** False if the bytes contain something that this version does not declare. */
        default boolean isComplete() {
            return true;
        }

        /** A field that would have another value in the row of {@code older}; an empty name stands for the whole value. */
        Optional<String> conflict(Reading older);
    }

    Overlap overlap(Encoding older);

    /** Fails with INVALID if this version cannot have written {@code bytes}. */
    Reading read(byte[] bytes);
}
