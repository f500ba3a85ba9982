// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

/** The values of {@code table.value.format}. */
enum Format {
    json,
    avro,
    protobuf,
    jsonschema,
    string,
    raw;

    boolean hasFields() {
        return this != string && this != raw;
    }

    boolean hasSchema() {
        return hasFields() && this != json;
    }
}
