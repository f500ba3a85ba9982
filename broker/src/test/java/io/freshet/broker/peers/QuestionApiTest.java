// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Entrances;
import io.freshet.broker.api.Rights;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.common.ErrorKind;
import io.freshet.protocol.Caller;
import io.freshet.rpc.EnvelopeProtocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class QuestionApiTest {
    private final List<Question> asked = new ArrayList<>();

    /** A caller with one right on everything. */
    private record Only(AclOperation operation) implements Rights {
        @Override
        public boolean allows(Caller caller, AclOperation wanted, ResourceType type, String name) {
            return wanted == operation;
        }

        @Override
        public boolean shows(Caller caller, AclOperation wanted, ResourceType type, String name) {
            return wanted == operation;
        }

        @Override
        public boolean allowsSome(Caller caller, AclOperation wanted, ResourceType type) {
            return wanted == operation;
        }

        @Override
        public int operations(Caller caller, ResourceType type, String name) {
            return 0;
        }
    }

    private EnvelopeResponse ask(AclOperation right, byte[] data) {
        return send(right, new EnvelopeRequest.Builder(ByteBuffer.wrap(data), new byte[0], new byte[0]));
    }

    private EnvelopeResponse send(AclOperation right, EnvelopeRequest.Builder envelope) {
        ApiRouter router = new ApiRouter(new Only(right), Entrances::ofBroker);
        QuestionRouter questions = new QuestionRouter();
        for (String subject : List.of("topic", "clients")) {
            questions.add(subject, this::answer);
        }
        questions.addCommand("look", AclOperation.DESCRIBE, (caller, question) -> answer(question));
        questions.addCommand("change", AclOperation.ALTER, (caller, question) -> answer(question));
        new QuestionApi(questions, new Only(right)).register(router);
        assertThat(router.served()).as("clients are not told").isEmpty();
        FakeRequest request = new FakeRequest(envelope.build(ApiKeys.ENVELOPE.latestVersion()));
        router.handle(request);
        return request.answer(EnvelopeResponse.class);
    }

    @Test
    void answersWhoMayActForTheCluster() {
        Question question = new Question("topic", Map.of("name", "orders"));
        EnvelopeResponse answer = ask(AclOperation.CLUSTER_ACTION, Question.encode(question));
        assertThat(answer.error()).isEqualTo(Errors.NONE);
        assertThat(Question.decode(answer.responseData(), Object.class)).isEqualTo(Map.of("answer", 42));
        assertThat(asked).containsExactly(question);
    }

    @Test
    void tellsNothingToClients() {
        for (AclOperation right : List.of(AclOperation.READ, AclOperation.DESCRIBE, AclOperation.ALTER)) {
            assertThat(ask(right, Question.encode(Question.about("clients"))).error())
                    .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        assertThat(asked).isEmpty();
    }

    @Test
    void refusesWhatIsNoQuestion() {
        assertThat(ask(AclOperation.CLUSTER_ACTION, new byte[] {1, 2, 3}).error())
                .isNotEqualTo(Errors.NONE);
        assertThat(asked).isEmpty();
    }

    private CompletableFuture<Object> answer(Question question) {
        asked.add(question);
        return CompletableFuture.completedFuture(Map.of("answer", 42));
    }

    private CommandResponse runAsDescriber(String subject) {
        EnvelopeResponse response = send(
                AclOperation.DESCRIBE,
                EnvelopeProtocol.OPERATOR_COMMAND.wrap(Question.encode(Question.about(subject))));
        return Question.decode(response.responseData(), CommandResponse.class);
    }

    @Test
    void aCommandNeedsItsOwnPermission() {
        assertThat(send(
                                AclOperation.READ,
                                EnvelopeProtocol.OPERATOR_COMMAND.wrap(Question.encode(Question.about("look"))))
                        .error())
                .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(runAsDescriber("change").error()).isEqualTo(ErrorKind.DENIED);
        assertThat(asked).isEmpty();
        assertThat(runAsDescriber("look").result()).isEqualTo(Map.of("answer", 42));
    }

    @Test
    void aCommandDoesNotReachTheQuestionsOfBrokers() {
        assertThat(runAsDescriber("topic").error()).isEqualTo(ErrorKind.INVALID);
        assertThat(runAsDescriber("x".repeat(QuestionApi.MAX_COMMAND_BYTES)).message())
                .contains("the maximum is");
        assertThat(asked).isEmpty();
    }
}
