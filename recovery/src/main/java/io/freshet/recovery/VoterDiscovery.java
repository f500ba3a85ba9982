// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets controllers with empty directories find each other in the object store, and record a decision there. Each one rewrites
 * its own object continually. A controller counts as present only while its object is seen to change, so objects that stopped
 * processes left behind have no effect, and no clocks are compared. Used by one thread; blocks on the store.
 */
final class VoterDiscovery {
    static final String PREFIX = "meta/bootstrap/";
    /** Must exceed the duration of an attempt, which sends about 20 requests to a possibly slow store. */
    static final Duration PRESENCE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(VoterDiscovery.class);
    private static final String MAGIC = "freshet-bootstrap 1 ";
    private static final Pattern DECISION = Pattern.compile(MAGIC + "(\\d{1,18}) (\\S+) (.+)\n");
    private static final Pattern HEARTBEAT = Pattern.compile(MAGIC + "(\\S+) \\S+\n");

    private final ObjectMirrorStore store;
    private final String decisionKey;
    private final String nodePrefix;
    private final Voter self;
    private final Clock clock;
    private final Randomness randomness;
    private Map<String, Sighting> sightings = Map.of();
    private boolean hasAttended;
    private long lastListedNs;

    /** @param mirrorEndOffset where the metadata mirror ended before the decision; 0 for a new cluster */
    record Decision(String clusterId, List<Voter> voters, long mirrorEndOffset) {
        boolean includes(Voter voter) {
            return voters.stream()
                    .anyMatch(one ->
                            one.nodeId() == voter.nodeId() && one.directoryId().equals(voter.directoryId()));
        }
    }

    /** @param writtenAfterNs a time before which the object had other content; empty if none is known */
    private record Sighting(String content, Optional<Long> writtenAfterNs) {}

    /** @param purpose the directory of this meeting's objects */
    VoterDiscovery(ObjectMirrorStore store, String purpose, Voter self, Clock clock, Randomness randomness) {
        this.store = store;
        this.decisionKey = decisionKey(purpose);
        this.nodePrefix = PREFIX + purpose + "/node-";
        this.self = self;
        this.clock = clock;
        this.randomness = randomness;
    }

    private static String decisionKey(String purpose) {
        return PREFIX + purpose + "/voters";
    }

    /** Writes this controller's heartbeat, and returns the controllers that are present, including this one, by ascending ID. */
    List<Voter> attend() {
        String own = nodePrefix + self.nodeId();
        put(own, MAGIC + encode(self) + " " + randomness.nextUuid() + "\n");
        long listedNs = clock.nanoTime();
        Map<String, Sighting> current = new HashMap<>();
        for (String key : store.await("listing " + nodePrefix, store.list(nodePrefix))) {
            if (!key.equals(own)) {
                read(store, key).ifPresent(content -> current.put(key, sighting(key, content)));
            }
        }
        sightings = current;
        lastListedNs = listedNs;
        hasAttended = true;
        List<Voter> present = new ArrayList<>(List.of(self));
        for (Sighting sighting : current.values()) {
            Matcher heartbeat = HEARTBEAT.matcher(sighting.content());
            if (isRecent(sighting) && heartbeat.matches()) {
                present.addAll(parse(heartbeat.group(1)));
            }
        }
        present.sort(Comparator.comparingInt(Voter::nodeId));
        return present;
    }

    private Sighting sighting(String key, String content) {
        Sighting before = sightings.get(key);
        if (before != null && before.content().equals(content)) {
            return before;
        }
        return new Sighting(content, hasAttended ? Optional.of(lastListedNs) : Optional.empty());
    }

    private boolean isRecent(Sighting sighting) {
        return sighting.writtenAfterNs()
                .filter(ns -> clock.nanoTime() - ns < PRESENCE.toNanos())
                .isPresent();
    }

    /** Deletes this controller's heartbeat, if possible. */
    void leave() {
        if (hasAttended) {
            try {
                store.await("deleting the heartbeat", store.delete(List.of(nodePrefix + self.nodeId())));
            } catch (FreshetException e) {
                LOG.debug("Failed to delete {}{}", nodePrefix, self.nodeId(), e);
            }
        }
    }

    /** Records {@code decision} unless there is one already. */
    void decideOnce(Decision decision) {
        store.await("writing " + decisionKey, store.create(decisionKey, body(encode(decision))));
    }

    /** Records {@code decision} in place of an earlier one. */
    void decideAgain(Decision decision) {
        put(decisionKey, encode(decision));
    }

    /** The recorded decision of the meeting for {@code purpose}. */
    static Optional<Decision> decision(ObjectMirrorStore store, String purpose) {
        String key = decisionKey(purpose);
        return read(store, key).map(content -> {
            Matcher line = DECISION.matcher(content);
            List<Voter> voters = line.matches() ? parse(line.group(2)) : List.of();
            if (voters.isEmpty()) {
                throw new FreshetException(
                        ErrorKind.CORRUPT,
                        "Object " + key + " in " + store.describe()
                                + " is not in a format that this version supports. Use a newer version, or restore the object");
            }
            return new Decision(line.group(3), voters, Long.parseLong(line.group(1)));
        });
    }

    private static List<Voter> parse(String voters) {
        try {
            return Voter.parse(voters);
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private static Optional<String> read(ObjectMirrorStore store, String key) {
        try {
            return Optional.of(new String(store.await("reading " + key, store.read(key)), StandardCharsets.UTF_8));
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.MISSING) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private void put(String key, String content) {
        store.await("writing " + key, store.store().put(key, body(content)));
    }

    private static List<ByteBuffer> body(String content) {
        return List.of(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
    }

    private static String encode(Decision decision) {
        return MAGIC + decision.mirrorEndOffset() + " "
                + decision.voters().stream().map(VoterDiscovery::encode).collect(Collectors.joining(",")) + " "
                + decision.clusterId() + "\n";
    }

    private static String encode(Voter voter) {
        return voter.nodeId() + "@" + Utils.formatAddress(voter.controllerHost(), voter.controllerPort()) + ":"
                + voter.directoryId();
    }
}
