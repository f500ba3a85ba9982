// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of one HTTP connection, one after the other. Confined to the console's event loop. */
final class Pages extends SimpleChannelInboundHandler<Incoming> {
    private static final Logger LOG = LoggerFactory.getLogger(Pages.class);

    /** Requests that a client may send ahead while an answer is being made. */
    private static final int MAX_WAITING = 16;

    private final Site site;
    private final Deque<Incoming> waiting = new ArrayDeque<>();
    private boolean isAnswering;

    Pages(Site site) {
        this.site = site;
    }

    /** What all connections share. */
    record Site(SiteCheck check, BodyBudget bodies) {}

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Incoming asked) {
        if (!isAnswering) {
            answer(ctx, asked);
        } else if (waiting.size() < MAX_WAITING) {
            waiting.add(asked);
        } else {
            site.bodies.giveBack(asked.heldBytes());
            ctx.close();
        }
    }

    /** Answers at once, or when whoever was asked has answered; later requests wait, so that answers keep their order. */
    private void answer(ChannelHandlerContext ctx, Incoming asked) {
        CompletableFuture<WebReply> reply;
        try {
            reply = reply(asked).toCompletableFuture();
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        if (reply.isDone()) {
            reply.whenComplete((made, error) -> send(ctx, asked, made, error));
            return;
        }
        isAnswering = true;
        reply.whenComplete((made, error) -> ctx.executor().execute(() -> {
            isAnswering = false;
            send(ctx, asked, made, error);
            while (!isAnswering && !waiting.isEmpty()) {
                answer(ctx, waiting.removeFirst());
            }
        }));
    }

    private void send(ChannelHandlerContext ctx, Incoming asked, @Nullable WebReply made, @Nullable Throwable error) {
        site.bodies.giveBack(asked.heldBytes());
        WebReply reply = made;
        if (reply == null) {
            LOG.error(
                    "HTTP {} {} failed", asked.request().method(), asked.route().template(), error);
            reply = WebReply.text(500, "Internal error; see the server log");
        }
        ReplyWriter.send(ctx, asked, reply);
    }

    private CompletionStage<WebReply> reply(Incoming asked) {
        Route route = asked.route();
        Optional<WebReply> refusal =
                route.options().acceptsAnyHost() ? Optional.empty() : site.check.refusal(asked.request());
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        return route.gate()
                .admit(asked.request())
                .thenCompose(passage -> passage.refusal() != null
                        ? CompletableFuture.completedFuture(passage.refusal())
                        : route.handler().answer(passage.request()));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting.forEach(asked -> site.bodies.giveBack(asked.heldBytes()));
        waiting.clear();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("HTTP connection failed", cause);
        ctx.close();
    }
}
