// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.schemas.api.RegistryEngine;
import io.freshet.schemas.api.RegistryHost;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.registry.avro.AvroFormat;
import io.freshet.schemas.registry.format.SchemaFormat;
import io.freshet.schemas.registry.json.JsonSchemaFormat;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.operation.Parsers;
import io.freshet.schemas.registry.protobuf.ProtobufFormat;

/** The schema registry with its three formats. */
public final class BuiltInEngine implements RegistryEngine {
    /** Called by ServiceLoader. */
    public BuiltInEngine() {}

    @Override
    public RegistryService open(RegistryHost host) {
        SchemaFormat avro = new AvroFormat();
        SchemaFormat protobuf = new ProtobufFormat();
        SchemaFormat json = new JsonSchemaFormat();
        Parsers parsers = new Parsers(type -> switch (type) {
            case AVRO -> avro;
            case PROTOBUF -> protobuf;
            case JSON -> json;
        });
        return new Dispatcher(host, parsers, Limits.WAIT_TIME, Limits.REQUEST_TIME);
    }
}
