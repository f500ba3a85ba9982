// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.table.columns.Unfit;
import io.freshet.table.registry.RegisteredSchema.Reference;
import io.freshet.table.settings.RegistrySettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a registry for schemas. While it does not answer the caller waits: records without their schema are neither lost nor taken for
 * bad ones. Used by one thread.
 */
public final class SchemaRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int TIMEOUT_MS = 10_000;
    private static final int ATTEMPTS_PER_WARNING = 60;

    /** What the API says of schemas, subjects and versions that it does not have. */
    private static final List<Integer> NOT_THERE = List.of(40401, 40402, 40403);

    private final RegistrySettings settings;
    private final BooleanSupplier isStopped;
    private final int timeoutMs;

    private SchemaRegistry(RegistrySettings settings, BooleanSupplier isStopped, int timeoutMs) {
        this.settings = settings;
        this.isStopped = isStopped;
        this.timeoutMs = timeoutMs;
    }

    /** @param isStopped ends a wait */
    public SchemaRegistry(RegistrySettings settings, BooleanSupplier isStopped) {
        this(settings, isStopped, TIMEOUT_MS);
    }

    /** For those who can do without an answer: each question is asked once, and fails with UNAVAILABLE after {@code patience}. */
    public static SchemaRegistry inPassing(RegistrySettings settings, Duration patience) {
        return new SchemaRegistry(settings, () -> true, (int) patience.toMillis());
    }

    /** INVALID if there is none of this id. */
    public RegisteredSchema byId(int id) {
        return schema(get("/schemas/ids/" + id, "The schema registry has no schema with ID " + id));
    }

    /** The subjects that have the schema of this id; INVALID if there is none. */
    public Set<String> subjects(int id) {
        Set<String> subjects = new HashSet<>();
        get("/schemas/ids/" + id + "/versions", "The schema registry has no schema with ID " + id, JsonNode::isArray)
                .forEach(version -> subjects.add(version.path("subject").asText()));
        return subjects;
    }

    /** The newest schema of {@code subject}; INVALID if there is none. */
    public RegisteredSchema latest(String subject) {
        return schema(version(subject, "latest"));
    }

    private JsonNode version(String subject, String version) {
        String escaped = URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
        return get(
                "/subjects/" + escaped + "/versions/" + version,
                "The schema registry has no version " + version + " of subject " + subject);
    }

    private RegisteredSchema schema(JsonNode answer) {
        Map<String, Reference> references = new LinkedHashMap<>();
        addReferences(answer, references);
        return new RegisteredSchema(
                answer.path("schemaType").asText("AVRO"),
                answer.path("schema").asText(),
                List.copyOf(references.values()));
    }

    private void addReferences(JsonNode answer, Map<String, Reference> references) {
        for (JsonNode reference : answer.path("references")) {
            String name = reference.path("name").asText();
            if (!references.containsKey(name)) {
                JsonNode used = version(
                        reference.path("subject").asText(),
                        reference.path("version").asText());
                addReferences(used, references);
                references.put(name, new Reference(name, used.path("schema").asText()));
            }
        }
    }

    private JsonNode get(String path, String missing) {
        return get(path, missing, answer -> answer.hasNonNull("schema"));
    }

    /** Waits for an answer that settles it. */
    private JsonNode get(String path, String missing, Predicate<JsonNode> isAnswer) {
        for (int attempt = 0; ; attempt++) {
            String problem;
            try {
                HttpURLConnection connection = open(path);
                int status = connection.getResponseCode();
                JsonNode answer = body(connection, status);
                if (status == HttpURLConnection.HTTP_OK && isAnswer.test(answer)) {
                    return answer;
                }
                if (status == HttpURLConnection.HTTP_NOT_FOUND
                        && NOT_THERE.contains(answer.path("error_code").asInt())) {
                    throw Unfit.because(missing);
                }
                problem = "returned HTTP status " + status
                        + (answer.hasNonNull("message")
                                ? ", " + answer.get("message").asText()
                                : "");
            } catch (IOException e) {
                problem = "is not responding: " + e;
            }
            if (isStopped.getAsBoolean()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, "The schema registry " + settings + " " + problem + "; retry later");
            }
            if (attempt % ATTEMPTS_PER_WARNING == 0) {
                LOG.warn("Publishing is waiting for the schema registry {}, which {}", settings, problem);
            }
            Threads.pause(PAUSE);
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        URI url = settings.url();
        String base = url.toString().replaceFirst("//[^/@]*@", "//").replaceFirst("/+$", "");
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        connection.setConnectTimeout(timeoutMs);
        connection.setReadTimeout(timeoutMs);
        connection.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        if (url.getRawUserInfo() != null) {
            byte[] login = URLDecoder.decode(url.getRawUserInfo().replace("+", "%2B"), StandardCharsets.UTF_8)
                    .getBytes(StandardCharsets.UTF_8);
            connection.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        }
        return connection;
    }

    private static JsonNode body(HttpURLConnection connection, int status) throws IOException {
        try (InputStream stream = status < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            if (stream == null) {
                return JSON.createObjectNode();
            }
            byte[] bytes = stream.readAllBytes();
            try {
                return JSON.readTree(bytes);
            } catch (IOException e) {
                // A proxy's page; the status says enough.
                return JSON.createObjectNode();
            }
        }
    }
}
