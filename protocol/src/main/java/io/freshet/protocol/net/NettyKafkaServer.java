// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static java.util.Objects.requireNonNull;

import io.freshet.common.Localhost;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.ConnectionLimits;
import io.freshet.protocol.EnabledApis;
import io.freshet.protocol.KafkaServer;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.protocol.Listener;
import io.freshet.protocol.ListenerSecurity;
import io.freshet.protocol.ListenerSecurity.Peer;
import io.freshet.protocol.RequestCounts;
import io.freshet.protocol.RequestHandler;
import io.freshet.protocol.RequestTimes;
import io.freshet.protocol.ReservedPorts;
import io.freshet.protocol.ResponseMemory;
import io.freshet.protocol.SaslMechanisms;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listeners, event loops and the set of open connections. Started and closed by one thread. */
public final class NettyKafkaServer implements KafkaServer {
    private static final Logger LOG = LoggerFactory.getLogger(NettyKafkaServer.class);

    private static final int CORES_PER_BULK_LOOP = 8;
    private static final int HANDSHAKES_WAITING = 10_000;
    private static final long BULK_MEMORY_BYTES = 32 << 20;
    private static final int MAX_ON_PROBATION = 256;

    /**
     * What a socket accepts beyond the bytes in flight. Otherwise the kernel queues megabytes for each consumer, in pages that have left
     * the processor's cache when they are sent.
     */
    private static final long MAX_UNSENT_BYTES = 64 << 10;

    /** Netty's usual sizes, but up to 256 KiB: a busy producer needs fewer system calls. */
    private static final RecvByteBufAllocator TLS_READS = new AdaptiveRecvByteBufAllocator(64, 2048, 256 << 10);

    private final ServerParts parts;
    private final ExecutorService handshakes;
    private final EventLoopGroup eventLoops;
    private final List<Scheduler.Cancellable> stallChecks;
    private final boolean epoll;
    /** The name of each bound channel's listener. */
    private final Map<Channel, String> listeners = new LinkedHashMap<>();

    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Set<String> reservedForBulk = ConcurrentHashMap.newKeySet();
    private final Semaphore probationPlaces = new Semaphore(MAX_ON_PROBATION);
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final Map<EventExecutor, HandshakeQueue> handshakeQueues = new HashMap<>();
    private final AtomicInteger nextIndex = new AtomicInteger();
    private volatile boolean isClosedToClients;

    private NettyKafkaServer(ServerParts parts, ExecutorService handshakes) {
        this.parts = parts;
        this.handshakes = handshakes;
        KafkaServerConfig.Sockets sockets = parts.config().sockets();
        this.epoll = usesEpoll(sockets);
        int threads = sockets.eventLoops() > 0
                ? sockets.eventLoops()
                : Runtime.getRuntime().availableProcessors();
        this.eventLoops = loops("freshet-network", threads, sockets);
        Scheduler checks = schedulerOn(eventLoops.next());
        this.stallChecks = List.of(
                checks.scheduleRepeatedly(StalledFrames.CHECK_MS, new StalledFrames(parts.memory(), parts.clock())),
                checks.scheduleRepeatedly(StalledFrames.CHECK_MS, new StalledFrames(parts.bulkMemory(), parts.clock())),
                checks.scheduleRepeatedly(StalledResponses.CHECK_MS, new StalledResponses(parts, connections)));
        parts.metrics().measure(parts.responses());
        parts.metrics()
                .measureQueue(() -> connections.stream()
                        .map(channel -> channel.pipeline().get(KafkaConnection.class))
                        .filter(connection -> connection != null && connection.hasQueuedRequest())
                        .count());
        LoopIdleness idleness = new LoopIdleness(threads, parts.clock());
        parts.metrics().measureIdleness(idleness);
        int number = 0;
        for (EventExecutor loop : eventLoops) {
            handshakeQueues.put(loop, new HandshakeQueue(schedulerOn(loop)));
            int index = number++;
            new LoopProbe(schedulerOn(loop), parts.clock(), threads, parts.metrics()::produceCount, delayNs -> {
                        parts.metrics().loopDelayed(delayNs);
                        idleness.note(index);
                    })
                    .start();
        }
    }

    /** See {@link io.freshet.protocol.KafkaServers#start}. */
    public static NettyKafkaServer start(
            KafkaServerConfig config, RequestHandler handler, EnabledApis apis, MeterRegistry meters, Clock clock) {
        KafkaServerConfig.Limits limits = config.limits();
        RequestMemory memory = new RequestMemory(limits.requestMemoryBytes(), clock);
        ConnectionCounts counts =
                new ConnectionCounts(new ConnectionLimits(limits.maxConnections(), limits.maxConnectionsPerIp()));
        RequestHeap heap = RequestHeap.of(Runtime.getRuntime().maxMemory(), clock);
        NetworkMetrics metrics = new NetworkMetrics(meters, counts, memory, heap.budget(), clock);
        LogLimiter warnings = new LogLimiter(Duration.ofSeconds(1));
        ExecutorService handshakes =
                Threads.pool("freshet-handshakes", Runtime.getRuntime().availableProcessors(), HANDSHAKES_WAITING);
        NettyKafkaServer server = new NettyKafkaServer(
                new ServerParts(
                        config,
                        handler,
                        apis,
                        memory,
                        new RequestMemory(Math.min(BULK_MEMORY_BYTES, limits.requestMemoryBytes()), clock),
                        heap,
                        new ProducePipelines(limits, Runtime.getRuntime().maxMemory()),
                        new AbandonedRequests(),
                        new ResponseMemory(config.responses()),
                        counts,
                        new ConnectionRates(),
                        new FailedAuthentications(),
                        metrics,
                        clock,
                        warnings,
                        handshakes,
                        loops(
                                "freshet-bulk",
                                Math.max(1, Runtime.getRuntime().availableProcessors() / CORES_PER_BULK_LOOP),
                                config.sockets())),
                handshakes);
        try {
            server.listen(config.listeners());
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    private static boolean usesEpoll(KafkaServerConfig.Sockets sockets) {
        return sockets.preferNative() && Epoll.isAvailable();
    }

    private static EventLoopGroup loops(String name, int threads, KafkaServerConfig.Sockets sockets) {
        return new FairEventLoops(
                threads,
                Threads.factory(name),
                usesEpoll(sockets) ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    private static Scheduler schedulerOn(EventExecutor loop) {
        return (delayMs, task) -> {
            Future<?> scheduled = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
            return () -> scheduled.cancel(false);
        };
    }

    @Override
    public Map<String, Integer> boundPorts() {
        return Map.copyOf(ports);
    }

    @Override
    public List<ConnectedClient> clients() {
        List<ConnectedClient> clients = new ArrayList<>();
        for (Channel channel : connections) {
            KafkaConnection connection = channel.pipeline().get(KafkaConnection.class);
            if (connection != null && !connection.isBulk()) {
                clients.add(connection.client());
            }
        }
        return clients;
    }

    @Override
    public RequestCounts<Short> requestVersions() {
        return parts.metrics().versions;
    }

    @Override
    public RequestCounts<Errors> responseErrors() {
        return parts.metrics().errorCodes;
    }

    @Override
    public List<RequestTimes> requestTimes() {
        return parts.metrics().times(parts.clock().nanoTime());
    }

    @Override
    public void limitConnections(ConnectionLimits limits) {
        parts.counts().limit(limits);
        parts.rates().limit(limits.rates());
    }

    @Override
    public synchronized void listen(List<Listener> added) {
        added.forEach(this::bind);
    }

    @Override
    public void reserveForBulk(String listenerName) {
        reservedForBulk.add(listenerName);
    }

    @Override
    public synchronized void closeToClients(Set<String> keptListeners) {
        if (!eventLoops.isShuttingDown()) {
            isClosedToClients = true;
            drain(keptListeners, connection -> !connection.isBulk());
        }
    }

    private void drain(Set<String> keptListeners, Predicate<KafkaConnection> isDrained) {
        listeners.forEach((channel, name) -> {
            if (!keptListeners.contains(name)) {
                channel.close().awaitUninterruptibly();
            }
        });
        ChannelGroup draining = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        for (Channel channel : connections) {
            KafkaConnection connection = channel.pipeline().get(KafkaConnection.class);
            if (connection != null && isDrained.test(connection)) {
                draining.add(channel);
                connection.drain();
            }
        }
        long timeoutMs = parts.config().limits().closeTimeoutMs();
        if (!draining.newCloseFuture().awaitUninterruptibly(timeoutMs)) {
            LOG.info("Closing {} connections whose requests did not complete within {} ms", draining.size(), timeoutMs);
        }
        draining.close().awaitUninterruptibly(timeoutMs);
    }

    @Override
    public synchronized void close() {
        if (eventLoops.isShuttingDown()) {
            return;
        }
        drain(Set.of(), connection -> true);
        long timeoutMs = parts.config().limits().closeTimeoutMs();
        connections.close().awaitUninterruptibly(timeoutMs);
        stallChecks.forEach(Scheduler.Cancellable::cancel);
        for (EventLoopGroup loops : List.of(eventLoops, parts.bulkLoops())) {
            loops.shutdownGracefully(0, timeoutMs, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * timeoutMs);
        }
        parts.abandoned().close();
        Threads.stop(handshakes, Duration.ofMillis(timeoutMs));
        Threads.stop(parts.heap().workers(), Duration.ofMillis(timeoutMs));
    }

    private void bind(Listener listener) {
        if (!ports.containsKey(listener.name())) { // a listener may have two ports
            parts.metrics().countConnections(listener.name(), parts.counts());
        }
        KafkaServerConfig.Sockets sockets = parts.config().sockets();
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoops)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, sockets.backlog())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(sockets.writeHighWaterBytes() / 2, sockets.writeHighWaterBytes()))
                .childHandler(new Initializer(listener, null));
        if (epoll) {
            bootstrap.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, MAX_UNSENT_BYTES);
        }
        if (sockets.sendBufferBytes() > 0) {
            bootstrap.childOption(ChannelOption.SO_SNDBUF, sockets.sendBufferBytes());
        }
        if (sockets.receiveBufferBytes() > 0) {
            // On the listening socket, so that the window scale of accepted connections follows it.
            bootstrap.option(ChannelOption.SO_RCVBUF, sockets.receiveBufferBytes());
        }
        ChannelFuture bound = bootstrap.bind(listener.host(), listener.port()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw ReservedPorts.cannotBind(listener, bound.cause());
        }
        listeners.put(bound.channel(), listener.name());
        InetSocketAddress address = (InetSocketAddress) bound.channel().localAddress();
        ports.put(listener.name(), address.getPort());
        Localhost.otherAddress(listener.host(), address)
                .ifPresent(other -> bindIfPossible(
                        bootstrap.clone().childHandler(new Initializer(listener, address.getAddress())),
                        other,
                        listener));
    }

    private void bindIfPossible(ServerBootstrap bootstrap, InetSocketAddress address, Listener listener) {
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (bound.isSuccess()) {
            listeners.put(bound.channel(), listener.name());
        } else {
            LOG.info("Not listening on {}: {}", address, String.valueOf(bound.cause()));
        }
    }

    /** Sets up accepted connections. */
    private final class Initializer extends ChannelInitializer<Channel> {
        private final Listener listener;
        private final @Nullable InetAddress clientHost;

        /** @param clientHost replaces the address of each client, unless it is null */
        Initializer(Listener listener, @Nullable InetAddress clientHost) {
            this.listener = listener;
            this.clientHost = clientHost;
        }

        @Override
        protected void initChannel(Channel channel) {
            if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
                channel.close();
                return;
            }
            InetSocketAddress client =
                    clientHost == null ? remote : new InetSocketAddress(clientHost, remote.getPort());
            if (isClosedToClients) {
                serve(channel, client).putOn(new Probation("disconnected", "the broker is stopping", () -> {}));
                return;
            }
            OptionalLong waitNs = parts.rates()
                    .admit(listener.name(), client.getAddress(), parts.clock().nanoTime());
            if (waitNs.isEmpty()) {
                reject(
                        channel,
                        client,
                        "connection_rate",
                        "max.connection.creation.rate or the connection_creation_rate quota");
                return;
            }
            if (!parts.counts().tryOpen(listener.name(), client.getAddress())) {
                reject(channel, client, "connection_limit", "max.connections or max.connections.per.ip");
                return;
            }
            channel.closeFuture().addListener(f -> parts.counts().close(listener.name(), client.getAddress()));
            if (waitNs.getAsLong() == 0) {
                serve(channel, client);
                return;
            }
            channel.config().setAutoRead(false);
            channel.eventLoop()
                    .schedule(
                            () -> {
                                if (channel.isActive()) {
                                    channel.config().setAutoRead(true);
                                    serve(channel, client);
                                    channel.pipeline().fireChannelActive(); // for handlers that came too late for it
                                }
                            },
                            waitNs.getAsLong(),
                            TimeUnit.NANOSECONDS);
        }

        private void reject(Channel channel, InetSocketAddress client, String error, String limit) {
            if (reservedForBulk.contains(listener.name()) && probationPlaces.tryAcquire()) {
                Probation probation =
                        new Probation(error, "reached the limit set by " + limit, probationPlaces::release);
                channel.closeFuture().addListener(closed -> probation.end());
                serve(channel, client).putOn(probation);
                return;
            }
            parts.metrics().error(error);
            parts.warn("Rejected connection from " + channel.remoteAddress() + ": reached the limit set by " + limit);
            channel.close();
        }

        private KafkaConnection serve(Channel channel, InetSocketAddress client) {
            String id = connectionId(
                    (InetSocketAddress) channel.localAddress(), (InetSocketAddress) channel.remoteAddress());
            ListenerSecurity security = listener.security();
            RequestParser parser = new RequestParser(parts.apis(), listener.name(), security.protocol(), id, client);
            MemoryHook hook = new MemoryHook();
            FrameReader reader = new FrameReader(
                    channel.alloc(), parts.memory(), parts.config().limits().maxFrameBytes(), hook);
            SaslMechanisms mechanisms = security.saslMechanisms();
            Supplier<Peer> peer = () -> peerOf(channel, client);
            SaslAuthenticator authentication =
                    mechanisms == null ? null : new SaslAuthenticator(parts, mechanisms, peer, parser, reader);
            KafkaConnection connection = new KafkaConnection(parts, channel, reader, parser, id, authentication);
            hook.connection = connection;
            if (!security.hasTls()) {
                channel.config().setRecvByteBufAllocator(new FrameReceiveAllocator(reader));
                parser.identified(security.identify(peer.get()));
            } else {
                channel.config().setRecvByteBufAllocator(TLS_READS);
                channel.pipeline()
                        .addLast(new TlsChoice(
                                parts, requireNonNull(handshakeQueues.get(channel.eventLoop())), security, client));
                channel.pipeline().addLast(new TlsIdentity(parts, security, peer, parser));
                if (epoll) {
                    channel.pipeline().addLast(new ReadThreshold(reader::missingBytes));
                }
            }
            channel.pipeline().addLast(new FairWrites(parts.config().sockets().writeHighWaterBytes()));
            channel.pipeline().addLast(connection);
            connections.add(channel);
            return connection;
        }

        private Peer peerOf(Channel channel, InetSocketAddress client) {
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            return new Peer(
                    client.getAddress(),
                    listener.name(),
                    tls == null ? null : tls.engine().getSession());
        }
    }

    /** Closes the circle between a connection and its reader. */
    private static final class MemoryHook implements RequestMemory.Holder {
        @Nullable
        KafkaConnection connection;

        @Override
        public void granted() {
            if (connection != null) {
                connection.memoryGranted();
            }
        }

        @Override
        public void evict(RequestMemory.Grant grant, int enoughBytes) {
            if (connection != null) {
                connection.evict(grant, enoughBytes);
            }
        }
    }

    private String connectionId(InetSocketAddress local, InetSocketAddress remote) {
        return local.getAddress().getHostAddress() + ":" + local.getPort() + "-"
                + remote.getAddress().getHostAddress() + ":" + remote.getPort() + "-" + nextIndex.getAndIncrement();
    }
}
