// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.registry.avro.AvroFormat;
import io.freshet.schemas.registry.operation.Parsers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConcurrencyTest extends RegistryFixture {
    private static CompletableFuture<Client.Reply> startRegistration(Client on, String subject, String schema) {
        return on.start("POST", "/subjects/" + subject + "/versions", Client.body(schema, ""));
    }

    @Test
    void racingBrokersGiveEachSchemaOneIdAndOneVersion() {
        client.put("/config", "{'compatibility':'NONE'}").json();
        int count = 150;
        List<CompletableFuture<Client.Reply>> here = new ArrayList<>();
        List<CompletableFuture<Client.Reply>> there = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            here.add(startRegistration(client, "s" + i % 3, record("R" + i)));
            there.add(0, startRegistration(other, "s" + (count - 1 - i) % 3, record("R" + (count - 1 - i))));
        }

        Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < count; i++) {
            assertThat(here.get(i).join().json()).isEqualTo(there.get(i).join().json());
            int id = here.get(i).join().id();
            ids.add(id);
            other.get("/schemas/ids/" + id + "/schema").is(record("R" + i));
        }
        assertThat(ids).hasSize(count);
        assertThat(client.get("/subjects/s0/versions").json()).hasSize(count / 3);
    }

    @Test
    void aChangeIsCheckedAgainAfterAConflict() {
        tables.objection = subject -> {
            tables.objection = again -> Optional.empty();
            other.register("s", "'string'").json();
            return Optional.empty();
        };

        client.register("s", "'int'").fails(409);

        assertThat(store.conflicts).hasValue(1);
        client.get("/schemas/ids/1/schema").is("'string'");
    }

    @Test
    void waitingChangesShareACommitAndNeverConflict() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        node.commitGate = gate;
        AtomicInteger checked = new AtomicInteger();
        tables.objection = subject -> {
            checked.incrementAndGet();
            return Optional.empty();
        };
        List<CompletableFuture<Client.Reply>> replies = IntStream.range(0, 40)
                .mapToObj(i -> startRegistration(client, "s" + i, record("R" + i)))
                .toList();
        await().until(() -> checked.get() == 40);
        assertThat(replies).noneMatch(CompletableFuture::isDone);

        gate.complete(null);

        assertThat(replies.stream().map(reply -> reply.join().id())).doesNotHaveDuplicates();
        assertThat(node.commits).hasValueLessThan(10);
        assertThat(store.conflicts).hasValue(0);
        assertThat(checked).hasValue(40);
    }

    @Test
    void aLaggingBrokerCatchesUpBeforeItReportsWhatIsMissingOrLatest() {
        client.register("s", "'int'").json();
        other.get("/schemas/ids/1/schema").is("'int'");
        client.register("s", "'long'").json();
        other.get("/subjects/s/versions/latest/schema").is("'long'");
        client.register("s", "'double'").json();
        assertThat(other.post("/subjects/s", "'double'", "").id()).isEqualTo(3);
        client.delete("/subjects/s").json();
        assertThat(other.register("s", "'double'").json().get("version").asInt())
                .isEqualTo(4);
    }

    @Test
    void withoutTheQuorumKnownSchemasAreServedAndUnknownOnesAreNotReportedMissing() {
        client.register("s", "'int'").json();
        node.catchUpGate = CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "no leader"));

        client.get("/schemas/ids/1/schema").is("'int'");
        assertThat(client.post("/subjects/s", "'int'", "").id()).isEqualTo(1);
        client.get("/schemas/ids/2").fails(50001, "no leader");
    }

    @Test
    void blockedChecksFillTheirQueueButDoNotDelayLookups() {
        client.register("s", "'int'").json();
        other.register("t", "'long'").json();
        CompletableFuture<Optional<String>> gate = new CompletableFuture<>();
        tables.objection = subject -> gate.join();
        List<CompletableFuture<Client.Reply>> checks = IntStream.range(0, 1_100)
                .mapToObj(i -> client.start("POST", "/compatibility/subjects/s/versions", Client.body("'int'", "")))
                .toList();

        checks.get(1_099).join().fails(429);
        client.get("/schemas/ids/2/schema").is("'long'");
        client.get("/subjects").is("['s','t']");

        assertThat(checks.get(0)).isNotDone();
        gate.complete(Optional.empty());
        checks.get(0).join().is("{'is_compatible':true}");
    }

    @Test
    void everyWaitEnds() {
        Parsers parsers = new Parsers(type -> new AvroFormat());
        Client waiting = open(new Dispatcher(host(node), parsers, Duration.ofMillis(50), Duration.ofMinutes(1)));
        CompletableFuture<Optional<String>> gate = new CompletableFuture<>();
        node.commitGate = new CompletableFuture<>();
        waiting.put("/config", "{'compatibility':'NONE'}").fails(50001, "may not have been stored");
        tables.objection = subject -> gate.join();
        waiting.register("s", "'int'").fails(50001, "nothing was changed");
        gate.complete(Optional.empty());

        node.catchUpGate = new CompletableFuture<>();
        open(new Dispatcher(host(node), parsers, Duration.ofMinutes(1), Duration.ofMillis(50)))
                .get("/subjects")
                .fails(50002);
        CompletableFuture<Client.Reply> pending = waiting.start("GET", "/subjects", "");
        waiting.service().close();
        pending.join().fails(50001, "stopping");
    }
}
