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
 * Checks the keys that are not defined. Kafka ignores them all. Here they cause a warning, except for those that have one of Freshet's own
 * prefixes, for security settings and for likely misspellings of keys that protect data or access, which fail the startup.
 */
final class KeyCheck {
    /** Keys with free names: the settings of plug-ins. */
    private static final List<String> FREE_PREFIXES = List.of("metric.reporters.", "freshet.label.");

    /** What holds for one listener: its name, maybe a SASL mechanism, and a key. */
    private static final Pattern OF_LISTENER = Pattern.compile(
            "listener\\.name\\.([^.]+)\\.(?:(?:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\\.)?(.+)");

    /** A key with one of these prefixes is intended for this server. */
    private static final List<String> OWN_PREFIXES = List.of(
            "storage.", "cache.", "wal.", "http.", "balance.", "cost.", "freshet.", "table.", "metadata.mirror");

    /** If one of these keys falls back to its default, data may be deleted, misplaced or exposed. */
    private static final List<String> CRITICAL_PREFIXES = List.of(
            "advertised.listeners",
            "allow.everyone.",
            "authorizer.",
            "auto.create.topics.",
            "connections.max.reauth.",
            "controller.listener.",
            "controller.quorum.bootstrap.",
            "controller.quorum.voters",
            "delegation.token.",
            "delete.topic.",
            "inter.broker.listener.",
            "listener",
            "log.cleaner.delete.",
            "log.cleaner.min.compaction.",
            "log.cleanup.",
            "log.dir",
            "log.retention.",
            "metadata.log.dir",
            "node.id",
            "offsets.retention.",
            "principal.",
            "process.roles",
            "sasl.",
            "security.",
            "ssl.",
            "super.users",
            "unclean.");

    private static final int MIN_EDITS = 2;
    private static final int LETTERS_PER_SLIP = 4;

    private KeyCheck() {}

    /**
     * Checks the keys of {@code values}.
     *
     * @return messages for the user about keys that are accepted but have no effect
     * @throws FreshetException INVALID, suggesting the closest key if there is one
     */
    static List<String> check(Map<String, String> values, Set<String> known) {
        List<String> complaints = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<String> foreign = new ArrayList<>();
        for (String key : new TreeMap<>(values).keySet()) {
            if (known.contains(key) || FREE_PREFIXES.stream().anyMatch(key::startsWith)) {
                continue;
            }
            Matcher ofListener = OF_LISTENER.matcher(key);
            Optional<String> insecure =
                    checkSecurity(key, ofListener.matches() ? ofListener.group(2) : key, values, known);
            if (insecure.isPresent()) {
                complaints.add(insecure.get());
                continue;
            }
            if (ofListener.matches()) {
                checkOfListener(key, ofListener, known, complaints, notes, foreign);
                continue;
            }
            Optional<String> former = FormerKeys.advice(key);
            Optional<String> near = nearest(key, known);
            if (former.isPresent()) {
                notes.add("'" + key + "' belongs to an older Kafka version and has no effect: " + former.get());
            } else if (near.isPresent()) {
                String message = "'" + key + "' is not a configuration key; did you mean '" + near.get() + "'?";
                if (isOwn(key) || (isCritical(near.get()) && !StrayKeys.isStray(key, values.keySet()))) {
                    complaints.add(message);
                } else {
                    notes.add(message + " It is ignored.");
                }
            } else if (isOwn(key)) {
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

    /**
     * Returns the error for a security setting that nothing would read.
     *
     * @param name the key without the prefix of a listener
     */
    private static Optional<String> checkSecurity(
            String key, String name, Map<String, String> values, Set<String> known) {
        if (known.contains(name) || values.getOrDefault(key, "").isBlank()) {
            return Optional.empty();
        }
        Optional<String> replacement = SecurityKeys.replacement(key);
        if (replacement.isPresent()) {
            return Optional.of("'" + key + "' is a setting of Bitnami's image; instead, set " + replacement.get());
        }
        if (!SecurityKeys.isAboutSecurity(name)
                || isOwn(key)
                || FormerKeys.advice(name).isPresent()
                || StrayKeys.isStray(name, Set.of())
                || SecurityKeys.mayBelongToPlugin(name, values)) {
            return Optional.empty();
        }
        String prefix = key.substring(0, key.length() - name.length());
        String advice = nearest(name, known)
                .map(near -> "did you mean '" + prefix + near + "'?")
                .orElse("remove it, or replace it with a key from docs/guides/security.md");
        return Optional.of("'" + key + "' looks like a security setting, but is not a configuration key; " + advice
                + (prefix.isEmpty() ? "" : " (in a variable's name, write '_' as '__' and '-' as '___')"));
    }

    private static boolean isOwn(String key) {
        return OWN_PREFIXES.stream().anyMatch(key::startsWith);
    }

    private static boolean isCritical(String key) {
        return isOwn(key) || CRITICAL_PREFIXES.stream().anyMatch(key::startsWith);
    }

    /** Checks a key with a listener's prefix. One that resembles no known key may belong to a plugin. */
    private static void checkOfListener(
            String key,
            Matcher parts,
            Set<String> known,
            List<String> complaints,
            List<String> notes,
            List<String> foreign) {
        String listener = parts.group(1);
        String name = parts.group(2);
        if (!listener.equals(listener.toLowerCase(Locale.ROOT))) {
            complaints.add("'" + key + "' would be ignored; write the listener name in lowercase: '"
                    + listener.toLowerCase(Locale.ROOT) + "'");
        } else if (!known.contains(name)) {
            nearest(name, known)
                    .ifPresentOrElse(
                            near -> {
                                String message =
                                        "'" + key + "' does not end in a known configuration key; did you mean '"
                                                + key.substring(0, parts.start(2)) + near + "'?";
                                if (isCritical(near) && !StrayKeys.isStray(name, Set.of())) {
                                    complaints.add(message);
                                } else {
                                    notes.add(message + " It is ignored.");
                                }
                            },
                            () -> foreign.add(key));
        }
    }

    /** The candidate that {@code word} is most like, if few letters differ or it lacks nothing but the first part. */
    static Optional<String> nearest(String word, Collection<String> candidates) {
        int maxEdits = Math.max(MIN_EDITS, word.length() / LETTERS_PER_SLIP);
        return candidates.stream()
                .filter(candidate ->
                        candidate.endsWith("." + word) || EditDistance.between(word, candidate) <= maxEdits)
                .min(Comparator.<String>comparingInt(candidate -> EditDistance.between(word, candidate))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
