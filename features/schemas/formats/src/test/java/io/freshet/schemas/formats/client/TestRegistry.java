// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/** The part of Confluent's API that is used, on a port of its own. */
public final class TestRegistry implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server;
    private final Map<String, JsonNode> responses = new HashMap<>();
    private final AtomicInteger failures = new AtomicInteger();
    private int lastId;

    public TestRegistry() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Responds to the next requests with status 503. */
    public void fail(int requests) {
        failures.set(requests);
    }

    /** Requests that are still to fail. */
    public int failuresLeft() {
        return failures.get();
    }

    /** Registers a new version of {@code subject}; returns its id. */
    public synchronized int register(String subject, String type, String schema) {
        lastId++;
        ObjectNode response = JSON.createObjectNode().put("schema", schema).put("id", lastId);
        if (!type.equals("AVRO")) {
            response.put("schemaType", type);
        }
        responses.put("/schemas/ids/" + lastId, response);
        responses.put(
                "/schemas/ids/" + lastId + "/versions",
                JSON.createArrayNode()
                        .add(JSON.createObjectNode().put("subject", subject).put("version", 1)));
        String path = "/subjects/" + subject + "/versions";
        ArrayNode numbers =
                (ArrayNode) responses.computeIfAbsent(path + "?deleted=true", ignored -> JSON.createArrayNode());
        response.put("version", numbers.size() + 1);
        numbers.add(numbers.size() + 1);
        responses.put(path + "/latest", response);
        responses.put(path + "/" + numbers.size(), response);
        return lastId;
    }

    /** Soft-deletes a version that is not the latest. */
    public synchronized void delete(String subject, int version) {
        String path = "/subjects/" + subject + "/versions/" + version;
        responses.put(path + "?deleted=true", Objects.requireNonNull(responses.remove(path)));
    }

    /** Also makes the schema with this ID available by a GUID. */
    public synchronized UUID guid(int id) {
        UUID guid = new UUID(0x1234_5678_9abc_def0L, id);
        responses.put("/schemas/guids/" + guid, Objects.requireNonNull(responses.get("/schemas/ids/" + id)));
        responses.put(
                "/schemas/guids/" + guid + "/ids",
                JSON.createArrayNode()
                        .add(JSON.createObjectNode().put("context", ".").put("id", id)));
        return guid;
    }

    /** Gives the ID a second meaning for the subject, in the context {@code .other}. */
    public synchronized void reuseInOtherContext(int id, String subject, String schema) {
        String qualified = ":.other:" + subject;
        responses.put("/contexts", JSON.createArrayNode().add(".").add(".other"));
        responses.put(
                "/schemas/ids/" + id + "?subject=" + qualified,
                JSON.createObjectNode().put("schema", schema));
        responses.put(
                "/schemas/ids/" + id + "/versions?deleted=true&subject=" + qualified,
                JSON.createArrayNode().add(JSON.createObjectNode().put("subject", qualified)));
    }

    /** Adds a reference from the latest schema of {@code subject} to the first version of another subject. */
    public synchronized void refer(String subject, String name, String otherSubject) {
        ((ObjectNode) Objects.requireNonNull(responses.get("/subjects/" + subject + "/versions/latest")))
                .putArray("references")
                .addObject()
                .put("name", name)
                .put("subject", otherSubject)
                .put("version", 1);
    }

    private void respond(HttpExchange exchange) throws IOException {
        JsonNode response;
        synchronized (this) {
            String path = exchange.getRequestURI().getPath();
            response =
                    responses.getOrDefault(path + "?" + exchange.getRequestURI().getQuery(), responses.get(path));
        }
        boolean isFailing = failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        int status = isFailing ? 503 : response == null ? 404 : 200;
        String body = isFailing || response == null
                ? "{\"error_code\": 40403, \"message\": \"Schema not found\"}"
                : response.toString();
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
