// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.copy.RegistryApi.Call;
import io.freshet.schemas.copy.RegistryApi.Reply;
import io.freshet.schemas.copy.SchemaVersion.Key;
import io.freshet.schemas.copy.VersionCopy.Outcome;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One pass that copies a registry into Freshet's. It keeps no state between passes, never replaces a schema, and changes no mode, so it may
 * be interrupted, repeated or run twice at once. It throws if a registry is unavailable or denies a request. Not thread-safe.
 */
public final class RegistryCopy {
    private static final String LEVEL = "compatibilityLevel";
    private static final ObjectNode DEFAULT_SETTINGS =
            JsonNodeFactory.instance.objectNode().put(LEVEL, "BACKWARD");

    private final RegistryContents source;
    private final RegistryContents target;
    private final boolean follows;
    private final Predicate<String> isSelected;
    private final Findings problems = new Findings();
    private final Findings notes = new Findings();
    private final IdReservation ids;
    private final VersionCopy versions;
    private int listed;
    private int verified;

    private RegistryCopy(RegistryApi source, RegistryApi target, boolean follows, Predicate<String> isSelected) {
        this.source = new RegistryContents(source);
        this.target = new RegistryContents(target);
        this.follows = follows;
        this.isSelected = isSelected;
        ids = new IdReservation(this.source, target, follows);
        versions = new VersionCopy(this.source, this.target, ids, problems);
    }

    /** Compares every version, and only adds to the target. */
    public static RegistryCopy importing(RegistryApi source, RegistryApi target) {
        return new RegistryCopy(source, target, false, subject -> true);
    }

    /**
     * For a source that is still in use. It leaves room for the source's future IDs, and also applies its soft deletions and changes to the
     * settings of subjects. Of the versions that both have, it compares the first and the last.
     */
    public static RegistryCopy following(RegistryApi source, RegistryApi target, Predicate<String> subjects) {
        return new RegistryCopy(source, target, true, subjects);
    }

    /** Verifies that the source lists its subjects, and reserves the IDs of their contexts before any schema is read. */
    public Set<String> begin() {
        RegistryContents.Listing listing = source.subjects();
        if (listing.isCut()) {
            problems.add("The source lists exactly " + RegistryContents.PAGE + " subjects and ignores paging, so it may"
                    + " have more. In Apicurio, raise the maximum number of subjects of the compatibility API");
        }
        if (follows) {
            contexts(listing.names()).forEach(context -> ids.reserve(context, 0));
        }
        return listing.names();
    }

    /** @param progress receives each subject before it is copied */
    public CopyReport run(Consumer<String> progress) {
        Set<String> all = begin();
        List<String> subjects = all.stream().filter(isSelected).toList();
        if (!follows) {
            // Before the copy, so that a registration during it does not take one of the source's IDs.
            subjects.forEach(subject -> Optional.ofNullable(
                            source.versions(subject, true).floor(Integer.MAX_VALUE))
                    .flatMap(last -> source.version(new Key(subject, last)))
                    .ifPresent(ids::observe));
            ids.reserveObserved();
        }
        for (String subject : subjects) {
            progress.accept(subject);
            copySubject(subject);
        }
        ids.reserveObserved();
        if (ids.isGapTooSmall()) {
            notes.add(
                    "The source's IDs are too high to reserve its future ones. Register no schemas in Freshet while the link follows");
        }
        Set<String> shared = target.subjects().names().stream()
                .filter(subject -> !all.contains(subject))
                .map(SchemaVersion::contextOf)
                .collect(Collectors.toSet());
        contexts(all)
                .forEach(context ->
                        copyDefaults(context, context.isEmpty() ? !shared.isEmpty() : shared.contains(context)));
        return new CopyReport(
                subjects.size(), listed, versions.copied(), verified, ids.highestId(), problems.list(), notes.list());
    }

    /**
     * Copies the subjects of one schema, or all if the source does not report them. False if the source does not have the schema.
     *
     * @param kind {@code ids} or {@code guids}
     * @param scope the parameter {@code subject} of the lookup, if it had one
     */
    public boolean fetch(String kind, String id, Map<String, String> scope) {
        Call call = Call.get(scope, "schemas", kind, id);
        Reply reply = source.api().send(call);
        if (Set.of(400, 404, 405, 422, 501).contains(reply.status())) {
            return false;
        }
        source.api().body(call, reply);
        Set<String> subjects = kind.equals("ids") ? source.subjectsOf(id, scope) : Set.of();
        (subjects.isEmpty() ? begin() : subjects).stream().filter(isSelected).forEach(this::copySubject);
        return true;
    }

    private static Set<String> contexts(Set<String> subjects) {
        Set<String> contexts = new TreeSet<>(Set.of(""));
        subjects.forEach(subject -> contexts.add(SchemaVersion.contextOf(subject)));
        return contexts;
    }

    private void copySubject(String subject) {
        try {
            // In this order, so that a version that is registered in between is not taken for a deleted one.
            NavigableSet<Integer> all = source.versions(subject, true);
            Set<Integer> live = source.versions(subject, false);
            listed += all.size();
            NavigableSet<Integer> shared = follows ? target.versions(subject, true) : new TreeSet<>();
            shared.retainAll(all);
            Set<Integer> equal = new TreeSet<>();
            for (int version : all) {
                boolean isBetween = shared.contains(version) && version > shared.first() && version < shared.last();
                Outcome outcome = isBetween
                        ? Outcome.VERIFIED
                        : versions.copy(new Key(subject, version), !live.contains(version));
                if (outcome == Outcome.CONFLICT) {
                    return;
                } else if (outcome == Outcome.VERIFIED) {
                    verified++;
                    equal.add(version);
                }
            }
            if (!equal.isEmpty()) {
                compareDeletions(subject, equal, live);
                ObjectNode present = target.settings(subject);
                copySettings(subject, present, follows || present.isEmpty());
            }
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            problems.add("Subject " + subject + " was not copied completely: " + e.getMessage());
        }
    }

    private void compareDeletions(String subject, Set<Integer> equal, Set<Integer> liveInSource) {
        Set<Integer> liveHere = target.versions(subject, false);
        for (int version : equal) {
            Key key = new Key(subject, version);
            if (liveInSource.contains(version) && !liveHere.contains(version)) {
                notes.add(key + " is soft-deleted in Freshet, but not in the source");
            } else if (!liveInSource.contains(version) && liveHere.contains(version) && !(follows && softDelete(key))) {
                notes.add(key + " is soft-deleted in the source, but not in Freshet");
            }
        }
    }

    private boolean softDelete(Key key) {
        List<String> path = List.of("subjects", key.subject(), "versions", String.valueOf(key.version()));
        return target.api().send(new Call("DELETE", path, Map.of(), "")).isSuccess();
    }

    /** @param isShared whether the settings also apply to subjects that the source does not have */
    private void copyDefaults(String context, boolean isShared) {
        ObjectNode present = target.settings(context);
        copySettings(context, present, !isShared && (present.isEmpty() || present.equals(DEFAULT_SETTINGS)));
    }

    private void copySettings(String scope, ObjectNode present, boolean mayChange) {
        ObjectNode wanted = source.settings(scope);
        List<String> different = wanted.propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> !SchemaVersion.isSame(wanted.path(name), present.path(name)))
                .filter(name -> present.has(name) || !wanted.path(name).equals(wanted.booleanNode(false)))
                .toList();
        if (different.isEmpty()) {
            return;
        }
        String what = scope.isEmpty() ? "The global configuration" : "The configuration of " + scope;
        if (!mayChange) {
            notes.add(what + " was kept, although the source has " + SchemaVersion.select(wanted, different));
            return;
        }
        Optional.ofNullable(wanted.remove(LEVEL)).ifPresent(level -> wanted.set("compatibility", level));
        Call call = new Call("PUT", RegistryContents.configPath(scope), Map.of(), wanted.toString());
        Reply reply = target.api().send(call);
        if (reply.status() == 422) {
            problems.add(what + " was not copied: " + reply.message());
        } else {
            target.api().body(call, reply);
        }
    }
}
