// SPDX-License-Identifier: Apache-2.0
package io.freshet.registry.service;

import io.freshet.common.registry.RegistryEngine;
import io.freshet.common.registry.RegistryHost;
import io.freshet.common.registry.RegistryService;
import io.freshet.registry.avro.AvroFormat;
import io.freshet.registry.format.SchemaFormat;
import io.freshet.registry.json.JsonSchemaFormat;
import io.freshet.registry.model.Limits;
import io.freshet.registry.operation.Parsers;
import io.freshet.registry.protobuf.ProtobufFormat;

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
