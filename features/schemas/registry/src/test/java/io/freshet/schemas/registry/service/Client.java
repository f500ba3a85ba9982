// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.RegistryService.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends requests to one service. In bodies and expectations, ' stands for ". */
record Client(RegistryService service, RegistryCaller caller) {
    private static final ObjectMapper JSON = new ObjectMapper();

    record Reply(int status, String body) {
        JsonNode json() {
            assertThat(status).as(body).isEqualTo(200);
            return parse(body);
        }

        int id() {
            return json().get("id").asInt();
        }

        void is(String expected) {
            assertThat(json()).isEqualTo(parse(expected.replace('\'', '"')));
        }

        void fails(int code, String... fragments) {
            assertThat(status).as(body).isEqualTo(code < 1_000 ? code : code / 100);
            assertThat(parse(body).get("error_code").asInt()).as(body).isEqualTo(code);
            for (String fragment : fragments) {
                assertThat(message()).contains(fragment);
            }
        }

        String message() {
            return parse(body).get("message").asText();
        }
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new AssertionError(json, e);
        }
    }

    /** A body with a schema and further fields. */
    static String body(String schema, String fields) {
        ObjectNode body = (ObjectNode) parse("{" + fields.replace('\'', '"') + "}");
        return body.put("schema", schema.replace('\'', '"')).toString();
    }

    Client as(RegistryCaller other) {
        return new Client(service, other);
    }

    CompletableFuture<Reply> start(String method, String url, String body) {
        String[] parts = url.split("\\?", 2);
        Map<String, String> parameters = new HashMap<>();
        for (String parameter : parts.length == 1 ? new String[0] : parts[1].split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            parameters.merge(pair[0], pair[1], (first, second) -> first + "\n" + second);
        }
        List<String> path = List.of(parts[0].substring(1).split("/", -1));
        return service.handle(new Request(method, path, parameters, body, caller))
                .thenApply(response -> new Reply(response.status(), response.body()))
                .orTimeout(60, TimeUnit.SECONDS);
    }

    Reply get(String url) {
        return start("GET", url, "").join();
    }

    Reply delete(String url) {
        return start("DELETE", url, "").join();
    }

    Reply put(String url, String body) {
        return start("PUT", url, body.replace('\'', '"')).join();
    }

    Reply post(String url, String schema, String fields) {
        return start("POST", url, body(schema, fields)).join();
    }

    Reply register(String subject, String schema) {
        return register(subject, schema, "");
    }

    Reply register(String subject, String schema, String fields) {
        return post("/subjects/" + subject + "/versions", schema, fields);
    }

    Reply importSchema(String subject, String schema, String fields) {
        return post("/subjects/" + subject + "/versions?import=true", schema, fields);
    }

    void purge(String subject) {
        delete("/subjects/" + subject).json();
        delete("/subjects/" + subject + "?permanent=true").json();
    }
}
