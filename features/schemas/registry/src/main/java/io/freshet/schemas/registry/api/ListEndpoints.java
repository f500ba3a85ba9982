// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.Comparator;
import java.util.stream.Stream;

/** The lists of subjects, versions and schemas. They contain only what the caller may read. */
final class ListEndpoints {
    private static final String ALL_CONTEXTS = ":*:";

    private ListEndpoints() {}

    static String subjects(Call call) {
        return Responses.page(
                call,
                readableSubjects(call).filter(summary -> isListed(call, summary.liveCount() == 0)),
                summary -> summary.subject().toString());
    }

    static String versions(Call call) {
        Subject subject = call.subject(Action.READ);
        call.state().versions().requireSubject(subject, isListed(call, true));
        return Responses.page(
                call, listedVersions(call, subject).map(Version::number).sorted());
    }

    /** The texts are as stored: a list does not parse schemas. */
    static String schemas(Call call) {
        Stream<Version> versions = readableSubjects(call)
                .flatMap(summary -> listedVersions(call, summary.subject())
                        .limit(call.flag("latestOnly") ? 1 : Integer.MAX_VALUE)
                        .sorted(Comparator.comparingInt(Version::number)));
        return Responses.page(
                call,
                versions,
                version ->
                        Responses.version(call, version, call.state().schemas().definition(version.id())));
    }

    static String referrers(Call call) {
        State state = call.state();
        Version version =
                state.versions().require(call.subject(Action.READ), call.version(), call.version() != Version.LATEST);
        return Responses.page(
                call,
                state.schemas()
                        .referrers(version.subject(), version.number())
                        .filter(id -> state.versions()
                                .uses(id)
                                .anyMatch(use ->
                                        !use.isDeleted() && call.attempt().mayRead(use.subject()))),
                SchemaId::number);
    }

    private static Stream<Version> listedVersions(Call call, Subject subject) {
        return call.state().versions().newestFirst(subject).filter(version -> isListed(call, version.isDeleted()));
    }

    /** The Python client spells two parameters differently from the others. */
    private static boolean isListed(Call call, boolean isDeleted) {
        if (call.flag("deletedOnly") || call.flag("deleted_only")) {
            return isDeleted;
        }
        return !isDeleted || call.flag("deleted");
    }

    private static Stream<Versions.Summary> readableSubjects(Call call) {
        String prefix = call.parameter(call.parameter("subjectPrefix").isEmpty() ? "subject" : "subjectPrefix");
        boolean isWildcard = prefix.isEmpty() || prefix.startsWith(ALL_CONTEXTS);
        String name = prefix.startsWith(ALL_CONTEXTS) ? prefix.substring(ALL_CONTEXTS.length()) : prefix;
        Versions versions = call.state().versions();
        Stream<Versions.Summary> subjects = isWildcard && call.routed().context() == null
                ? versions.subjectsOfAllContexts()
                        .filter(summary -> summary.subject().name().startsWith(name))
                : versions.subjects(Subject.parseScope(name, call.context()));
        return subjects.filter(summary -> call.attempt().mayRead(summary.subject()));
    }
}
