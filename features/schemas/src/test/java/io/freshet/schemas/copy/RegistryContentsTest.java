// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.schemas.api.RegistryService.Response;
import io.freshet.schemas.copy.RegistryApi.Call;
import io.freshet.schemas.copy.SchemaVersion.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sources that lack endpoints and parameters of Confluent's API. */
class RegistryContentsTest {
    private static final Response NOT_FOUND = new Response(404, "");

    private static RegistryContents source(RegistryApi.Transport transport) {
        return new RegistryContents(RegistryApi.source("http://source", transport));
    }

    private static Response names(int start, int end) {
        return new Response(
                200,
                IntStream.range(start, end)
                        .mapToObj(i -> "\"s" + i + "\"")
                        .toList()
                        .toString());
    }

    private static RegistryContents.Listing subjects(Function<Map<String, String>, Response> page) {
        return source(call -> call.path().equals(List.of("subjects")) ? page.apply(call.parameters()) : NOT_FOUND)
                .subjects();
    }

    @Test
    void listsAllSubjectsHoweverTheSourcePages() {
        assertThat(subjects(query -> {
                            int offset = Integer.parseInt(query.getOrDefault("offset", "0"));
                            return names(offset, Math.min(offset + 200, 2_100));
                        })
                        .names())
                .hasSize(2_100);
        assertThat(subjects(query -> names(0, 1_500))).satisfies(ignored -> {
            assertThat(ignored.names()).hasSize(1_500);
            assertThat(ignored.isCut()).isFalse();
        });
        assertThat(subjects(query -> query.containsKey("limit") ? new Response(400, "") : names(0, 3))
                        .names())
                .hasSize(3);
        assertThat(subjects(query -> names(0, RegistryContents.PAGE)).isCut()).isTrue();
    }

    @Test
    void asksForEachContext() {
        RegistryContents source = source(call -> new Response(
                200,
                call.path().contains("contexts")
                        ? "[\".\", \".eu\"]"
                        : call.target().contains("subjectPrefix=%3A.eu%3A") ? "[\":.eu:b\"]" : "[\"a\"]"));
        assertThat(source.subjects().names()).containsExactly(":.eu:b", "a");
    }

    @Test
    void errorsDoNotQuoteTheSource() {
        assertThatThrownBy(() -> subjects(query -> new Response(401, "{\"message\":\"internal text\"}")))
                .hasMessageContaining("check the credentials")
                .hasMessageNotContaining("internal text");
        assertThatThrownBy(() -> subjects(query -> new Response(200, "<html>")))
                .hasMessageContaining("invalid or oversized");
        assertThatThrownBy(() -> subjects(query -> NOT_FOUND))
                .hasMessageContaining("root of a Confluent-compatible API");
    }

    @Test
    void retriesThrottledRequests() {
        AtomicBoolean isThrottled = new AtomicBoolean(true);
        assertThat(subjects(query -> isThrottled.getAndSet(false) ? new Response(429, "") : names(0, 1))
                        .names())
                .hasSize(1);
    }

    @Test
    void aSubjectStaysOneSegment() {
        assertThat(Call.get(Map.of("subject", "a&b"), "subjects", "x/../y z?", "..")
                        .target())
                .isEqualTo("/subjects/x%2F..%2Fy%20z%3F/%2E%2E?subject=a%26b");
    }

    private static SchemaVersion version(String fields) {
        return source(call -> new Response(200, "{\"id\":7,\"schema\":\"s\"" + fields.replace('\'', '"') + "}"))
                .version(new Key(":.eu:a", 1))
                .orElseThrow();
    }

    @Test
    void onlyRealDifferencesCount() {
        SchemaVersion terse = version("");
        SchemaVersion verbose = version(",'schemaType':'AVRO','references':[],'metadata':{'tags':null},'guid':'g'");
        assertThat(terse.differences(verbose)).isEmpty();
        assertThat(verbose.differences(terse)).containsExactly("guid");
        assertThat(version(",'ruleSet':{'domainRules':[{'name':'encrypt'}]}").differences(terse))
                .containsExactly("ruleSet");
    }

    @Test
    void referencesAreRelativeToTheirContext() {
        assertThat(version(",'references':[{'subject':'b','version':2},{'subject':':.:c','version':3}]")
                        .references())
                .containsExactly(new Key(":.eu:b", 2), new Key("c", 3));
    }

    @Test
    void aLookupReservesTheSourcesNextIdsBeforeItCopies() {
        RegistryApi source = RegistryApi.source("http://source", call -> switch (String.join("/", call.path())) {
            case "schemas/ids/100000007", "subjects/a/versions/1" ->
                new Response(200, "{\"id\":100000007,\"schema\":\"s\"}");
            case "schemas/ids/100000007/versions" -> new Response(200, "[{\"subject\":\"a\"}]");
            case "subjects/a/versions" -> new Response(200, "[1]");
            default -> NOT_FOUND;
        });
        List<Call> writes = new ArrayList<>();
        RegistryApi target = RegistryApi.own(call -> {
            if (call.method().equals("GET")) {
                return NOT_FOUND;
            }
            writes.add(call);
            return new Response(200, "{}");
        });

        RegistryCopy.following(source, target, subject -> true).fetch("ids", "100000007", Map.of());

        assertThat(writes)
                .extracting(Call::target)
                .containsExactly("/schemas/max-id", "/subjects/a/versions?import=true");
        assertThat(writes.get(0).body()).isEqualTo("{\"maxId\":200000000}");
    }

    @Test
    void theReservationLeavesAGapAndIsBounded() {
        assertThat(IntStream.of(0, 49_999_999, 50_000_000, 1_000_000_000, Integer.MAX_VALUE)
                        .map(IdReservation::withGap))
                .containsExactly(100_000_000, 100_000_000, 200_000_000, 1_000_000_000, Integer.MAX_VALUE);
    }
}
