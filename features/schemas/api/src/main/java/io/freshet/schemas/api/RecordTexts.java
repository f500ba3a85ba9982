// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.runtime.OnDemandLibraries;

/**
 * Shows people what producers have written with a schema registry. Found by ServiceLoader; safe for use by many threads. What a registry has said
 * is remembered, that it does not answer for half a minute.
 */
public interface RecordTexts {
 static RecordTexts load() { return OnDemandLibraries.load(RecordTexts.class, "decode records with their schemas"); }

    /**
     * Reads a key or a value that begins with the id of its schema. May block for some seconds.
     *
     * @param subject that the schema is expected under; it selects the context of the ID
     * @throws io.freshet.common.FreshetException INVALID if the bytes are something else, UNAVAILABLE if the registry does not answer
     */
    Text read(SchemaSource registry, String subject, byte[] bytes);

    /**
     * @param format {@code AVRO}, {@code PROTOBUF} or {@code JSON}, as registries call them
     * @param json everything that was written, as JSON
     */
    record Text(String format, String json) {}
}
