// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import java.util.Map;
import java.util.Optional;

/** The topics and tables that depend on the registry's subjects. Called on the registry's threads; may block. */
public interface SchemaUsers {
    /**
     * Why a table could not take records of this schema, with the column and the reason; empty if it can, or if no table uses the subject.
     *
     * @param type AVRO, PROTOBUF or JSON
     * @param references the texts of all direct and indirect references by name, each after those that it needs
     */
    Optional<String> rejection(String subject, String type, String text, Map<String, String> references);

    /** Which topic or table still needs the subject's schemas, and how to release them; empty if they may be deleted permanently. */
    Optional<String> need(String subject);
}
