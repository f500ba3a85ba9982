// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Generated APIs have single files of more than 3 MB. */
class LargeProtobufTest extends RegistryFixture {
    private static final String TYPE = "'schemaType':'PROTOBUF'";

    @Test
    void aLargeFileIsRegisteredAndPrintedAsText() {
        String text = "/*" + "c".repeat(2_000_000) + "*/ option go_package = '" + "p".repeat(1_700_000) + "';";

        int id = client.post("/subjects/s/versions?normalize=true", text, TYPE).id();

        String served = other.get("/schemas/ids/" + id).json().get("schema").asText();
        assertThat(served.substring(0, 20)).startsWith("syntax = ");
    }
}
