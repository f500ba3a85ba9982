// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.format;

import java.util.List;

/** A schema with its references resolved. Immutable. The work of each method is bounded; past a limit it fails with INVALID. */
public interface ParsedSchema {
    /** The text that the registry stores and returns for a new schema. Parsing it yields the same {@link #identity}. */
    String text();

    /** Equal for two schemas of one format and with the same references exactly if they get the same ID. */
    String identity();

    /** Equal for two normalized schemas if a lookup of one may return the other. */
    default String lookupKey() {
        return identity();
    }

    /** The schema as {@code normalize=true} registers it. */
    ParsedSchema normalized();

    /** The text for the query parameter {@code format}, such as {@code serialized}; {@link #text} if this format does not know it. */
    String text(String format);

    /**
     * Why a reader with this schema could not read all that {@code writer} may write, each with the field and the rule; empty if it can.
     *
     * @param writer of the same format
     */
    List<String> problemsReading(ParsedSchema writer);
}
