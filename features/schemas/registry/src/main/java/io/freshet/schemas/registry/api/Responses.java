// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.Version;
import java.util.function.Function;
import java.util.stream.Stream;

/** The JSON of responses that several endpoints share. */
final class Responses {
    private Responses() {}

    static ObjectNode version(Call call, Version version) {
        return version(call, version, call.schema(version.id()));
    }

    static ObjectNode version(Call call, Version version, Definition schema) {
        ObjectNode json = Json.object()
                .put("subject", version.subject().toString())
                .put("version", version.number())
                .put("id", version.id().number())
                .put("guid", call.state().schemas().meaning(version.id()).guid())
                .put("ts", version.createdMs());
        if (version.isDeleted()) {
            json.put("deleted", true);
        }
        return schema.write(json);
    }

    static <T> String page(Call call, Stream<T> items) {
        return page(call, items, item -> item);
    }

    /** The items that {@code offset} and {@code limit} select, as an array. Skipped items are not rendered. */
    static <T> String page(Call call, Stream<T> items, Function<T, Object> render) {
        int limit = call.number("limit", -1);
        StringBuilder json = new StringBuilder("[");
        items.skip(Math.max(0, call.number("offset", 0)))
                .limit(limit < 0 ? Integer.MAX_VALUE : limit)
                .forEachOrdered(item -> {
                    json.append(json.length() == 1 ? "" : ",").append(Json.write(render.apply(item)));
                    if (json.length() > Limits.LIST_LENGTH) {
                        throw ErrorCode.TOO_LARGE.because("The list is larger than " + Limits.LIST_LENGTH
                                + " bytes. Request it in pages with the parameters 'offset' and 'limit'");
                    }
                });
        return json.append(']').toString();
    }
}
