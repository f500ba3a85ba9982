// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cost;

import io.freshet.broker.http.Viewer;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
import io.freshet.console.WebReply;
import io.freshet.console.WebRequest;
import io.freshet.console.WebRoute;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves {@link CostReport} for the whole cluster at {@link #PATH}, on any broker. Safe for use by many threads. */
public record CostPage(Peers peers, CostPrices prices, Function<WebRequest, Viewer> viewers) implements WebRoute {
    public static final String PATH = "/api/cost";

    /** What brokers ask each other for; the answer is a {@link BrokerUse}. */
    public static final String QUESTION = "use";

    /** Of all brokers that answer within seconds. */
    public CompletableFuture<CostReport> report() {
        return peers.askAll(Question.about(QUESTION), BrokerUse.class)
                .thenApply(answers -> Costs.of(
                        answers.byBroker().values(),
                        prices,
                        List.copyOf(answers.silent().keySet())));
    }

    @Override
    public CompletionStage<WebReply> answer(WebRequest request) {
        if (!request.path().equals(PATH)) {
            return CompletableFuture.completedFuture(
                    WebReply.json(404, "{\"error\":\"nothing is here; " + PATH + " has the costs of all topics\"}"));
        }
        Viewer viewer = viewers.apply(request);
        return report().thenApply(report ->
                new WebReply(200, WebReply.JSON, Map.of(), Question.encode(report.showing(viewer::seesTopic))));
    }
}
