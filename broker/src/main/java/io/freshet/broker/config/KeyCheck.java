// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.EditDistance;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Judges the keys that nobody defines. One that is nearly a key is a slip of the pen and refused, as is one in the namespace of
 * this server's own keys; what older versions of Kafka had, and what plug-ins have, is taken with a word about it.
 */
final class KeyCheck {
    /** Keys with free names: the settings of plug-ins. */
    private static final List<String> FREE_PREFIXES = List.of("metric.reporters.", "freshet.label.");

    /** What holds for one listener: its name, maybe a SASL mechanism, and a key. */
    private static final Pattern OF_LISTENER = Pattern.compile(
            "listener\\.name\\.([^.]+)\\.(?:(?:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\\.)?(.+)");

    /** Whoever writes such a key means this server. */
    private static final List<String> OWN_PREFIXES = List.of(
            "storage.", "cache.", "wal.", "http.", "balance.", "cost.", "freshet.", "table.", "metadata.mirror");

    private static final int LEAST_SLIPS = 2;
    private static final int LETTERS_PER_SLIP = 4;

    private KeyCheck() {}

    /**
     * Checks the keys of {@code values}.
     *
     * @return what to tell the user of keys that are taken and have no effect
     * @throws FreshetException INVALID, with the nearest key where there is one
     */
    static List<String> check(Map<String, String> values, Set<String> known) {
        List<String> complaints = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<String> foreign = new ArrayList<>();
        for (String key : new TreeMap<>(values).keySet()) {
            Matcher ofListener = OF_LISTENER.matcher(key);
            if (ofListener.matches()) {
                checkOfListener(key, ofListener, known).ifPresent(complaints::add);
                continue;
            }
            if (known.contains(key) || FREE_PREFIXES.stream().anyMatch(key::startsWith)) {
                continue;
            }
            Optional<String> former = FormerKeys.advice(key);
            Optional<String> near = nearest(key, known);
            if (former.isPresent()) {
                notes.add("'" + key + "' belongs to an older Kafka version and has no effect: " + former.get());
            } else if (near.isPresent()) {
                complaints.add("'" + key + "' is not a configuration key; did you mean '" + near.get() + "'?");
            } else if (OWN_PREFIXES.stream().anyMatch(key::startsWith)) {
                complaints.add("'" + key
                        + "' is not a configuration key; see docs/reference/configuration.md for the valid keys");
            } else {
                foreign.add(key);
            }
        }
        if (!complaints.isEmpty()) {
            throw new FreshetException(ErrorKind.INVALID, "Invalid configuration: " + String.join("; ", complaints));
        }
        if (!foreign.isEmpty()) {
            notes.add("Ignoring unknown configuration keys: " + String.join(", ", foreign));
        }
        return notes;
    }

    /** What is wrong with a key that holds for one listener; one that nobody knows may be a plug-in's. */
    private static Optional<String> checkOfListener(String key, Matcher parts, Set<String> known) {
        String listener = parts.group(1);
        if (!listener.equals(listener.toLowerCase(Locale.ROOT))) {
            return Optional.of("'" + key + "' would be ignored; write the listener name in lowercase: '"
                    + listener.toLowerCase(Locale.ROOT) + "'");
        }
        String name = parts.group(2);
        return known.contains(name)
                ? Optional.empty()
                : nearest(name, known)
                        .map(near -> "'" + key + "' does not end in a known configuration key; did you mean '"
                                + key.substring(0, parts.start(2)) + near + "'?");
    }

    /** The candidate that {@code word} is most like, if few letters differ or it lacks nothing but the first part. */
    static Optional<String> nearest(String word, Collection<String> candidates) {
        int mostSlips = Math.max(LEAST_SLIPS, word.length() / LETTERS_PER_SLIP);
        return candidates.stream()
                .filter(candidate ->
                        candidate.endsWith("." + word) || EditDistance.between(word, candidate) <= mostSlips)
                .min(Comparator.<String>comparingInt(candidate -> EditDistance.between(word, candidate))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
