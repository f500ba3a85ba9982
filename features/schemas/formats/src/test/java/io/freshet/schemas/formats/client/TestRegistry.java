// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
    private final Map<String, JsonNode> answers = new HashMap<>();
    private final AtomicInteger failures = new AtomicInteger();
    private int lastId;

    public TestRegistry() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** The next requests are answered with the status 503. */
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
        ObjectNode answer = JSON.createObjectNode().put("schema", schema).put("id", lastId);
        if (!type.equals("AVRO")) {
            answer.put("schemaType", type);
        }
        answers.put("/schemas/ids/" + lastId, answer);
        answers.put(
                "/schemas/ids/" + lastId + "/versions",
                JSON.createArrayNode()
                        .add(JSON.createObjectNode().put("subject", subject).put("version", 1)));
        answers.put("/subjects/" + subject + "/versions/latest", answer);
        answers.put("/subjects/" + subject + "/versions/1", answer);
        return lastId;
    }

    /** Also makes the schema with this ID available by a GUID. */
    public synchronized UUID guid(int id) {
        UUID guid = new UUID(0x1234_5678_9abc_def0L, id);
        answers.put("/schemas/guids/" + guid, Objects.requireNonNull(answers.get("/schemas/ids/" + id)));
        answers.put(
                "/schemas/guids/" + guid + "/ids",
                JSON.createArrayNode()
                        .add(JSON.createObjectNode().put("context", ".").put("id", id)));
        return guid;
    }

    /** Gives the ID a second meaning for the subject, in the context {@code .other}. */
    public synchronized void reuseInOtherContext(int id, String subject, String schema) {
        String qualified = ":.other:" + subject;
        answers.put("/contexts", JSON.createArrayNode().add(".").add(".other"));
        answers.put(
                "/schemas/ids/" + id + "?subject=" + qualified,
                JSON.createObjectNode().put("schema", schema));
        answers.put(
                "/schemas/ids/" + id + "/versions?deleted=true&subject=" + qualified,
                JSON.createArrayNode().add(JSON.createObjectNode().put("subject", qualified)));
    }

    /** Says that the newest schema of {@code subject} uses another one's first version. */
    public synchronized void refer(String subject, String name, String otherSubject) {
        ((ObjectNode) Objects.requireNonNull(answers.get("/subjects/" + subject + "/versions/latest")))
                .putArray("references")
                .addObject()
                .put("name", name)
                .put("subject", otherSubject)
                .put("version", 1);
    }

    private void answer(HttpExchange exchange) throws IOException {
        JsonNode answer;
        synchronized (this) {
            String path = exchange.getRequestURI().getPath();
            answer = answers.getOrDefault(path + "?" + exchange.getRequestURI().getQuery(), answers.get(path));
        }
        boolean isFailing = failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        int status = isFailing ? 503 : answer == null ? 404 : 200;
        String body = isFailing || answer == null
                ? "{\"error_code\": 40403, \"message\": \"Schema not found\"}"
                : answer.toString();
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
