// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import io.freshet.schemas.registry.model.Config;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.Mode;
import io.freshet.schemas.registry.model.Subject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configurations, aliases and modes of subjects, contexts and the registry. */
public final class Settings {
    private final Transaction store;

    Settings(Transaction store) {
        this.store = store;
    }

    public Optional<Config> ownConfig(Subject scope) {
        return Optional.ofNullable(store.get(Keys.of(Keys.CONFIG, scope)))
                .map(value -> new Config(Json.ofStored(value)));
    }

    /** Each field comes from the narrowest scope that sets it. */
    public Config config(Subject scope) {
        Config config = Config.empty();
        for (Subject wider : scope.scopes()) {
            config = ownConfig(wider).orElseGet(Config::empty).with(config);
        }
        return Config.defaults().with(config);
    }

    /** @param config null removes it */
    public void setConfig(Subject scope, @Nullable Config config) {
        String value = config == null ? null : Json.write(config.json());
        if (value != null && value.length() > Limits.CONTRACT_LENGTH) {
            throw ErrorCode.TOO_LARGE.because("The configuration is larger than " + Limits.CONTRACT_LENGTH + " bytes");
        }
        Optional<Subject> before = aliasTarget(scope);
        store.set(Keys.of(Keys.CONFIG, scope), value);
        Optional<Subject> after = aliasTarget(scope);
        if (!before.equals(after)) {
            before.ifPresent(target -> store.set(Keys.of(Keys.ALIAS, target, scope), null));
            after.ifPresent(target -> addAlias(scope, target));
        }
    }

    private void addAlias(Subject alias, Subject target) {
        if (aliasesOf(target).count() >= Limits.ALIASES_PER_SUBJECT) {
            throw ErrorCode.TOO_LARGE.because(
                    "Subject '" + target + "' has " + Limits.ALIASES_PER_SUBJECT + " aliases, which is the limit");
        }
        store.set(Keys.of(Keys.ALIAS, target, alias), "");
    }

    /** The subject that a name stands for. The alias of an alias is not followed. */
    public Subject resolve(Subject subject) {
        return aliasTarget(subject).orElse(subject);
    }

    public Stream<Subject> aliasesOf(Subject target) {
        return store.stream(Keys.of(Keys.ALIAS, target)).map(Keys::lastSubject);
    }

    private Optional<Subject> aliasTarget(Subject subject) {
        return ownConfig(subject).flatMap(config -> config.alias(subject.context()));
    }

    public Optional<Mode> ownMode(Subject scope) {
        return Optional.ofNullable(store.get(Keys.of(Keys.MODE, scope))).map(Mode::valueOf);
    }

    public Mode mode(Subject scope) {
        List<Mode> modes = scope.scopes().stream()
                .map(this::ownMode)
                .flatMap(Optional::stream)
                .toList();
        if (modes.contains(Mode.READONLY_OVERRIDE)) {
            return Mode.READONLY_OVERRIDE;
        }
        return modes.isEmpty() ? Mode.READWRITE : modes.get(0);
    }

    /** @param mode null removes it */
    public void setMode(Subject scope, @Nullable Mode mode) {
        store.set(Keys.of(Keys.MODE, scope), mode == null ? null : mode.name());
    }
}
