// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the product's names against those terms in CONTRIBUTING.md that have no other legitimate meaning. */
class TerminologyTest {
    private static final Pattern WORD_BOUNDARY = Pattern.compile("_|(?<=[a-z0-9])(?=[A-Z])");

    private static final Pattern AVOIDED = Pattern.compile("\\b((un)?answer\\w*|refus\\w+|rights|entrances?|wish\\w*"
            + "|pieces?|fleets?|patience|tells?|told|says?|said|(gives?|gave|given) up|anew|mend(s|ed)?|folders?"
            + "|questions?|crowds?|sound|greatest|under way|on its way|by itself|by word)\\b");

    private static final Set<String> EXCEPTIONS = Set.of(
            "AuthenticationOutcome.REFUSED", // a metric label
            "AuthenticationOutcome.RENEWAL_REFUSED", // a metric label
            "Balance.underWay", // a JSON field of /api/balance
            "Block.isSound", // a JSON field of `freshet storage dump`
            "Result.REFUSED", // TCP's "connection refused"
            "Table.MOVE_WISHES"); // a stored column family name

    @Test
    void namesUseTheStandardTerms() {
        assertThat(ProductClasses.ALL.stream()
                        .flatMap(TerminologyTest::violations)
                        .distinct())
                .as("names with a word that the table in CONTRIBUTING.md replaces")
                .containsExactlyInAnyOrderElementsOf(EXCEPTIONS);
    }

    private static Stream<String> violations(JavaClass type) {
        return Stream.concat(
                Stream.of(type.getSimpleName()).filter(TerminologyTest::isAvoided),
                type.getMembers().stream()
                        .filter(member -> isAvoided(member.getName()))
                        .map(member -> type.getSimpleName() + "." + member.getName()));
    }

    private static boolean isAvoided(String name) {
        String words = WORD_BOUNDARY.matcher(name).replaceAll(" ").toLowerCase(Locale.ROOT);
        boolean isGenerated = name.contains("$");
        return !isGenerated && AVOIDED.matcher(words).find();
    }
}
