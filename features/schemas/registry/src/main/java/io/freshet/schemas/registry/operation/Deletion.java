// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Deletes versions and subjects. A soft delete hides a version; a permanent one needs a soft delete first. */
public final class Deletion {
    /** A larger deletion continues in another commit. One version adds less than 2 MiB. */
    private static final int COMMIT_BYTES = 1 << 20;

    private static final int MAX_LISTED_REFERRERS = 10;

    private Deletion() {}

    /** Returns the number of the version. */
    public static int deleteVersion(Attempt attempt, Subject subject, int number, boolean isPermanent) {
        State state = attempt.state();
        Version version = state.versions().require(subject, number, isPermanent || number != Version.LATEST);
        state.settings().mode(subject).requireWritable(subject);
        if (isPermanent && !version.isDeleted()) {
            throw ErrorCode.VERSION_NOT_SOFT_DELETED.because("Subject '" + subject + "' Version " + version.number()
                    + " was not deleted first before being permanently deleted");
        }
        if (!isPermanent && version.isDeleted()) {
            throw ErrorCode.VERSION_SOFT_DELETED.because("Subject '" + subject + "' Version " + version.number()
                    + " was soft deleted. Set permanent=true to delete permanently");
        }
        requireUnused(attempt, subject, List.of(version), isPermanent);
        delete(state, version, isPermanent);
        attempt.audit((isPermanent ? "permanently deleted " : "soft-deleted ") + version);
        return version.number();
    }

    /** Returns the numbers of the versions, in ascending order. The subject's configuration is deleted too. */
    public static List<Integer> deleteSubject(Attempt attempt, Subject subject, boolean isPermanent) {
        State state = attempt.state();
        state.versions().requireSubject(subject, true);
        state.settings().mode(subject).requireWritable(subject);
        boolean isLive = state.versions().summary(subject).liveCount() > 0;
        if (isPermanent && isLive) {
            throw ErrorCode.SUBJECT_NOT_SOFT_DELETED.because(
                    "Subject '" + subject + "' was not deleted first before being permanently deleted");
        }
        if (!isPermanent && !isLive) {
            throw ErrorCode.SUBJECT_SOFT_DELETED.because(
                    "Subject '" + subject + "' was soft deleted. Set permanent=true to delete permanently");
        }
        List<Version> versions = state.versions()
                .newestFirst(subject)
                .filter(version -> version.isDeleted() == isPermanent)
                .toList();
        requireUnused(attempt, subject, versions, isPermanent);
        int count = deleteSome(state, versions, isPermanent);
        if (count < versions.size()) {
            attempt.continueAfterCommit();
        } else {
            state.settings().setConfig(subject, null);
        }
        attempt.audit((isPermanent ? "permanently deleted " : "soft-deleted ") + count + " of " + versions.size()
                + " versions of subject '" + subject + "'");
        return versions.stream().map(Version::number).sorted().toList();
    }

    /** Deletes referrers before their targets, so that every commit leaves all references intact. Returns how many it deleted. */
    private static int deleteSome(State state, List<Version> versions, boolean isPermanent) {
        Deque<Version> remaining = new ArrayDeque<>(versions);
        int postponed = 0;
        while (!remaining.isEmpty() && state.transaction().sizeBytes() < COMMIT_BYTES) {
            Version version = remaining.remove();
            if (isPermanent
                    && state.schemas()
                            .referrers(version.subject(), version.number())
                            .findAny()
                            .isPresent()) {
                if (++postponed > remaining.size()) {
                    throw new FreshetException(ErrorKind.CORRUPT, "The references of " + version + " form a cycle");
                }
                remaining.add(version);
            } else {
                delete(state, version, isPermanent);
                postponed = 0;
            }
        }
        return versions.size() - remaining.size();
    }

    private static void delete(State state, Version version, boolean isPermanent) {
        if (isPermanent) {
            state.versions().remove(version);
        } else {
            state.versions().put(version.withDeleted(true));
        }
    }

    /** A soft-deleted referrer blocks only a permanent delete: its ID still resolves, so its references must too. */
    private static void requireUnused(Attempt attempt, Subject subject, List<Version> versions, boolean isPermanent) {
        State state = attempt.state();
        Set<Integer> numbers = versions.stream().map(Version::number).collect(Collectors.toSet());
        Predicate<Versions.Use> remains = use -> (isPermanent || !use.isDeleted())
                && !(use.subject().equals(subject) && numbers.contains(use.version()));
        for (Version version : versions) {
            List<SchemaId> referrers = state.schemas()
                    .referrers(version.subject(), version.number())
                    .filter(id -> state.versions().uses(id).anyMatch(remains))
                    .limit(MAX_LISTED_REFERRERS)
                    .toList();
            if (!referrers.isEmpty()) {
                throw ErrorCode.STILL_REFERENCED.because("One or more references exist to " + version
                        + ". First delete the versions with the schema IDs " + referrers
                        + (isPermanent ? " permanently" : ""));
            }
        }
        Optional<String> need = isPermanent ? attempt.checks().need(state, subject) : Optional.empty();
        if (need.isPresent()) {
            throw ErrorCode.STILL_REFERENCED.because(
                    "Cannot permanently delete schemas of subject '" + subject + "': " + need.get());
        }
    }
}
