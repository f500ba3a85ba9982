// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.broker.config.QuorumSettings;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.QuorumNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.raft.QuorumConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds voters at the addresses in this node's configuration if they do not respond at the recorded ones. A voter records its new address
 * through the leader, so a majority that has moved could otherwise never elect one. An address is used only after the voter has confirmed
 * its cluster ID and node ID there, which makes a stale file harmless. Thread-safe; never blocks.
 */
public final class VoterLocator {
    public static final long PERIOD_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(VoterLocator.class);
    private static final String VOTERS = QuorumConfig.QUORUM_VOTERS_CONFIG;

    /** Longer than an ordinary election. While there is a leader, it is also the interval between searches for a voter. */
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(5);

    private final int nodeId;
    private final QuorumSettings file;
    private final QuorumNode node;
    private final Function<Node, CompletableFuture<Boolean>> responds;
    private final Clock clock;
    private final long startNs;
    private final Set<Integer> searching = ConcurrentHashMap.newKeySet();
    private final Map<Node, Search> searches = new ConcurrentHashMap<>();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /** @param found the addresses at which the voter responded, beginning with the recorded one if it is among them */
    private record Search(long endNs, List<Node> found) {}

    /** @param responds whether the voter with that ID responds at that address; never fails */
    public VoterLocator(
            int nodeId,
            QuorumSettings file,
            QuorumNode node,
            Function<Node, CompletableFuture<Boolean>> responds,
            Clock clock) {
        this.nodeId = nodeId;
        this.file = file;
        this.node = node;
        this.responds = responds;
        this.clock = clock;
        this.startNs = clock.nanoTime();
    }

    /** Called every {@link #PERIOD_MS}. Sends nothing while the quorum has a leader and the file agrees with the log. */
    public void poll() {
        long nowNs = clock.nanoTime();
        Optional<Long> contactNs = node.contact(nowNs).map(contact -> contact.atNs());
        boolean isLeaderless = nowNs - contactNs.orElse(startNs) > QUIET_NS;
        boolean hasLeader = contactNs.isPresent() && !isLeaderless;
        for (Node recorded : otherVoters()) {
            Search last = searches.get(recorded);
            boolean isInDoubt = isLeaderless || !isListed(recorded) || !isInUse(recorded);
            boolean isDue = !hasLeader || last == null || nowNs - last.endNs > QUIET_NS;
            if (isInDoubt && isDue && searching.add(recorded.id())) {
                search(recorded);
            }
        }
        if (hasLeader) {
            differences().stream().filter(logged::add).forEach(LOG::warn);
        }
    }

    private void search(Node recorded) {
        Map<Node, CompletableFuture<Boolean>> responses = new LinkedHashMap<>();
        Stream.of(Stream.of(recorded), listedVoter(recorded.id()).stream(), bootstrapServers(recorded.id()))
                .flatMap(Function.identity())
                .forEach(address -> responses.computeIfAbsent(address, responds));
        CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    onFound(
                            recorded,
                            responses.entrySet().stream()
                                    .filter(response -> response.getValue().getNow(false))
                                    .map(Map.Entry::getKey)
                                    .toList());
                    searching.remove(recorded.id());
                });
    }

    private void onFound(Node recorded, List<Node> found) {
        searches.put(recorded, new Search(clock.nanoTime(), found));
        if (found.isEmpty()) {
            String text = "Voter " + recorded.id() + " does not respond at its recorded address " + address(recorded)
                    + " or at any address in " + key();
            if (!isListed(recorded) && logged.add(text)) {
                LOG.info(text);
            }
        } else if (!isInUse(found.get(0))) {
            LOG.info(
                    "Connecting to voter {} at {}, after trying its recorded address {} and those in {}",
                    recorded.id(),
                    address(found.get(0)),
                    address(recorded),
                    key());
            node.redirect(recorded, found.get(0));
        }
    }

    /** Where the file and the quorum disagree, and how to fix it. */
    public List<String> differences() {
        List<String> differences = new ArrayList<>();
        Set<Integer> listed = new TreeSet<>();
        file.firstVoters().forEach(voter -> listed.add(voter.nodeId()));
        Set<Integer> voters = new TreeSet<>(node.voterIds());
        if (!listed.isEmpty() && node.ready().isDone() && !listed.equals(voters)) {
            differences.add(VOTERS + " lists the nodes " + listed + ", but the voters are " + voters
                    + ". The key selects voters only at formatting. Correct it, or change the voters with"
                    + " bin/kafka-metadata-quorum.sh add-controller or remove-controller");
        }
        for (Node recorded : otherVoters()) {
            Search last = searches.get(recorded);
            if (last != null && last.found.contains(recorded)) {
                listedVoter(recorded.id())
                        .filter(address -> !last.found.contains(address))
                        .ifPresent(address -> differences.add(VOTERS + " lists voter " + recorded.id() + " at "
                                + address(address) + ", but it responds only at " + address(recorded)
                                + ". Correct the key, or that voter's listeners"));
            }
        }
        return differences;
    }

    private List<Node> otherVoters() {
        return node.voterIds().stream()
                .filter(id -> id != nodeId)
                .sorted()
                .flatMap(id -> node.recordedVoter(id).stream())
                .toList();
    }

    private boolean isInUse(Node address) {
        return node.voter(address.id()).equals(Optional.of(address));
    }

    private boolean isListed(Node recorded) {
        return listedVoter(recorded.id())
                .map(recorded::equals)
                .orElseGet(() -> bootstrapServers(recorded.id()).anyMatch(recorded::equals));
    }

    private Optional<Node> listedVoter(int voterId) {
        return file.firstVoters().stream()
                .filter(voter -> voter.nodeId() == voterId)
                .map(voter -> new Node(voterId, voter.host(), voter.port()))
                .findFirst();
    }

    /** They have no IDs, so each can be any voter. */
    private Stream<Node> bootstrapServers(int voterId) {
        return file.bootstrapAddresses().stream()
                .map(server -> new Node(voterId, server.getHostString(), server.getPort()));
    }

    private String key() {
        return file.firstVoters().isEmpty() ? QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG : VOTERS;
    }

    private static String address(Node voter) {
        return voter.host() + ":" + voter.port();
    }
}
