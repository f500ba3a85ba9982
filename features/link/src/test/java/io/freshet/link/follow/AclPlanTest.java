// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.access.Fence;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds of a link with the topics orders-a and orders-b. */
class AclPlanTest {
    private static final AclLedger NONE = new AclLedger(Set.of(), Set.of(), Set.of(), Set.of(), Set.of());

    private final Map<String, Phase> topics =
            new TreeMap<>(Map.of("orders-a", Phase.COPYING, "orders-b", Phase.COPYING));
    private final Set<AclBinding> source = new HashSet<>();
    private final Set<AclBinding> here = new HashSet<>();
    private AclLedger ledger = NONE;
    private Set<String> others = Set.of();
    private boolean scopes = true;

    /** The second round must change nothing. */
    private AclPlan settle() {
        round();
        Set<AclBinding> once = Set.copyOf(here);
        AclPlan plan = round();
        assertThat(here).isEqualTo(once);
        return plan;
    }

    private AclPlan round() {
        List<LinkedTopic> linked = topics.entrySet().stream()
                .map(topic -> LinkedTopic.copying(topic.getKey(), "old", "", 0).next(topic.getValue(), 0, ""))
                .toList();
        AclPlan plan =
                new AclPlan(linked, List.of("shop.*"), Set.copyOf(source), Set.copyOf(here), ledger, others, scopes);
        AclChange change = plan.change();
        ledger = plan.ledger(change).withSeen(change.missing());
        change.apply(here::addAll, acls -> acls.forEach(here::remove));
        return plan;
    }

    private static void remove(Set<AclBinding> cluster, String... acls) {
        acls(acls).forEach(acl -> assertThat(cluster.remove(acl)).isTrue());
    }

    private void assertHere(String... acls) {
        assertThat(here).containsExactlyInAnyOrderElementsOf(acls(acls));
    }

    @Test
    void copiesKeepTheirFormAndAreScoped() {
        String[] copied = {
            "ALLOW bob READ TOPIC *",
            "ALLOW eve WRITE TOPIC pay+",
            "DENY bob READ TOPIC hr",
            "ALLOW bob READ GROUP shop"
        };
        source.addAll(acls(copied));
        source.addAll(
                acls("ALLOW eve READ TOPIC hr", "ALLOW eve READ GROUP other", "ALLOW eve WRITE TRANSACTIONAL_ID *"));

        settle();

        assertHere(copied);
        assertThat(ledger.scoped()).isEqualTo(AclLedger.fingerprints(here));
    }

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "SWITCHED"})
    void aRevocationInEitherClusterHolds(Phase phase) {
        source.addAll(acls("ALLOW bob READ TOPIC orders+", "ALLOW eve READ TOPIC orders-a"));
        round();
        topics.replaceAll((_, _) -> phase);
        remove(here, "ALLOW bob READ TOPIC orders+");
        remove(source, "ALLOW eve READ TOPIC orders-a");
        source.addAll(acls("DENY eve READ TOPIC *"));
        assertThat(settle().removedHere()).isEqualTo(acls("ALLOW bob READ TOPIC orders+"));
        topics.replaceAll((_, _) -> Phase.COPYING);
        settle();
        assertHere("DENY eve READ TOPIC *");

        remove(source, "ALLOW bob READ TOPIC orders+");
        settle();
        source.addAll(acls("ALLOW bob READ TOPIC orders+"));
        settle();
        assertHere("DENY eve READ TOPIC *", "ALLOW bob READ TOPIC orders+");
    }

    @Test
    void anAclWhoseCreationFailedIsNotTakenForARevokedOne() {
        source.addAll(acls("ALLOW bob READ TOPIC *"));
        ledger = new AclLedger(
                AclLedger.fingerprints(source),
                AclLedger.fingerprints(source),
                Set.of(),
                Set.of(AclLedger.CURRENT),
                Set.of());

        settle();

        assertHere("ALLOW bob READ TOPIC *");
    }

    @Test
    void theSourceCannotRemoveWhatProtectsOrServesOtherTopics() {
        here.addAll(acls("ALLOW bob READ TOPIC *", "DENY eve READ TOPIC orders-a", "ALLOW eve WRITE TOPIC orders-a"));
        source.addAll(here);
        settle();
        assertThat(ledger.scoped()).isEmpty();

        source.clear();

        assertThat(settle().grantedHere()).containsExactlyElementsOf(acls("ALLOW bob READ TOPIC *"));
        assertHere("ALLOW bob READ TOPIC *", "DENY eve READ TOPIC orders-a");
    }

    @Test
    void aRevokedAllowThatOtherTopicsNeedIsWithheldUntilTheSourceGrantsItAgain() {
        here.addAll(acls("ALLOW bob READ TOPIC orders-a+"));
        source.addAll(here);
        settle();

        source.clear();
        settle();
        topics.put("orders-a", Phase.FINISHED);
        settle();
        assertThat(ledger.withheld()).isEqualTo(AclLedger.fingerprints(here)).hasSize(1);

        source.addAll(here);
        settle();
        assertThat(ledger.limited()).isEmpty();
    }

    @Test
    void anAllowThatAnOperatorHasTakenOverIsNotWithheldAgain() {
        here.addAll(acls("ALLOW bob READ TOPIC *"));
        source.addAll(here);
        settle();
        source.clear();
        round();

        ledger = new AclLedger(ledger.created(), ledger.scoped(), Set.of(), ledger.seen(), ledger.kept());

        assertThat(settle().grantedHere()).isEmpty();
        assertThat(ledger.withheld()).isEmpty();
    }

    @Test
    void finishedTopicsKeepTheirAclsWhenTheSourceIsCleanedUp() {
        source.addAll(
                acls("ALLOW bob READ TOPIC orders-a+", "ALLOW bob READ TOPIC orders-a", "ALLOW eve READ TOPIC *"));
        settle();
        topics.put("orders-a", Phase.FINISHED);

        source.clear();
        source.addAll(acls("DENY * ALL TOPIC orders-a"));
        settle();

        assertHere("ALLOW bob READ TOPIC orders-a+", "ALLOW bob READ TOPIC orders-a");
    }

    @Test
    void aTopicThatLeavesTheLinkAndReturnsGetsItsAclsAgain() {
        source.addAll(acls("ALLOW bob READ TOPIC orders-a"));
        settle();
        topics.remove("orders-a");
        settle();
        assertHere();

        topics.put("orders-a", Phase.COPYING);
        settle();

        assertHere("ALLOW bob READ TOPIC orders-a");
    }

    @Test
    void aNewPrefixedAclIsCopiedAlthoughALiteralOneWasRevokedHere() {
        source.addAll(acls("ALLOW bob READ TOPIC orders-a"));
        settle();
        remove(here, "ALLOW bob READ TOPIC orders-a");
        source.addAll(acls("ALLOW bob READ TOPIC orders+"));

        settle();

        assertHere("ALLOW bob READ TOPIC orders+");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moreTopicsChangeNothingThatAnEndedMigrationHasBrought(boolean areScoped) {
        String[] brought = {"ALLOW bob READ TOPIC *", "ALLOW bob READ GROUP shop", "DENY bob WRITE TOPIC *"};
        source.addAll(acls(brought));
        source.addAll(acls("ALLOW eve READ GROUP shop"));
        settle();
        remove(here, "ALLOW eve READ GROUP shop");
        topics.replaceAll((_, _) -> Phase.FINISHED);
        ledger = ledger.ended(here);
        remove(source, brought[0], brought[1]);

        scopes = areScoped;
        topics.put("payments", Phase.COPYING);
        settle();

        assertThat(here).containsAll(acls(brought)).doesNotContainAnyElementsOf(acls("ALLOW eve READ GROUP shop"));
    }

    @Test
    void anAclOfAnotherLinkIsJoinedAndLeft() {
        source.addAll(acls("ALLOW bob READ TOPIC *"));
        here.addAll(source);
        others = AclLedger.fingerprints(here);
        settle();
        assertThat(ledger.scoped()).isEqualTo(others);

        source.clear();
        settle();

        assertHere("ALLOW bob READ TOPIC *");
        assertThat(ledger.scoped()).isEmpty();
    }

    @Test
    void anAclThatWasRevokedHereIsNotJoined() {
        source.addAll(acls("ALLOW bob READ TOPIC *"));
        settle();
        here.clear();
        settle();

        here.addAll(source);
        others = AclLedger.fingerprints(here);

        assertThat(settle().removedHere()).containsExactlyElementsOf(source);
        assertThat(ledger.scoped()).isEmpty();
    }

    @Test
    void aFurtherLinkToTheSourceKnowsTheRevocationsOfBothClusters() {
        here.addAll(acls("ALLOW eve READ TOPIC *"));
        source.addAll(acls("ALLOW bob READ TOPIC *", "ALLOW eve READ TOPIC *"));
        settle();
        remove(here, "ALLOW bob READ TOPIC *");
        remove(source, "ALLOW eve READ TOPIC *");
        settle();

        ledger = NONE.withRevocationsOf(ledger, source);
        settle();

        assertHere("ALLOW eve READ TOPIC *");
        assertThat(ledger.withheld()).isEqualTo(AclLedger.fingerprints(here));
    }

    @Test
    void anOperatorsPrefixOfSelectedGroupsIsWithheldAndNotDeleted() {
        here.addAll(acls("ALLOW bob READ GROUP shop+"));
        source.addAll(here);
        settle();

        source.clear();
        settle();

        assertThat(ledger.withheld()).isEqualTo(AclLedger.fingerprints(here)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDenyStaysWhileItBlocksAnAllowThatOnlyThisClusterHas(boolean isScoped) {
        scopes = isScoped;
        here.addAll(acls("ALLOW eve READ TOPIC orders+"));
        source.addAll(acls(
                "DENY eve ALL TOPIC orders-a",
                "DENY eve WRITE TOPIC orders-b",
                "DENY eve READ TOPIC orders-own",
                "DENY bob READ TOPIC orders-a"));
        settle();

        source.clear();

        assertThat(settle().neededDenials()).containsExactlyElementsOf(acls("DENY eve ALL TOPIC orders-a"));
        assertHere("ALLOW eve READ TOPIC orders+", "DENY eve ALL TOPIC orders-a");

        remove(here, "ALLOW eve READ TOPIC orders+");
        settle();
        assertHere();
    }

    @Test
    void aDenyGoesIfOnlyTheSourceGrantsWhatItBlocks() {
        source.addAll(acls("ALLOW eve READ TOPIC orders+", "DENY eve READ TOPIC orders-a"));
        settle();

        remove(source, "DENY eve READ TOPIC orders-a");
        settle();

        assertHere("ALLOW eve READ TOPIC orders+");
    }

    /** It has kept the fenced ACL of shop. Eve's copy for the switched topic was revoked here. */
    private void copyAsEarlierRelease() {
        source.addAll(acls("ALLOW bob READ TOPIC orders+", "ALLOW eve READ TOPIC *"));
        here.addAll(acls(
                "ALLOW bob READ TOPIC orders-a",
                "ALLOW bob READ TOPIC orders-b",
                "ALLOW eve READ TOPIC orders-b",
                "ALLOW shop WRITE TOPIC orders-a"));
        ledger = new AclLedger(AclLedger.fingerprints(here), Set.of(), Set.of(), Set.of(), Set.of());
        source.addAll(acls("DENY shop WRITE TOPIC orders-b"));
    }

    @Test
    void aLinkOfAnEarlierReleaseIsConvertedWithoutChangingAPermission() {
        copyAsEarlierRelease();
        topics.put("orders-a", Phase.SWITCHED);
        Set<AclBinding> before = Set.copyOf(here);
        scopes = false;
        settle();
        assertThat(here).isEqualTo(before);

        scopes = true;

        assertThat(settle().kept()).containsExactlyElementsOf(acls("ALLOW shop WRITE TOPIC orders-a"));
        assertHere("ALLOW bob READ TOPIC orders+", "ALLOW eve READ TOPIC orders-b", "ALLOW shop WRITE TOPIC orders-a");
    }

    @Test
    void theCopiesOfAFinishedLinkOfAnEarlierReleaseAreOnlyReported() {
        copyAsEarlierRelease();
        topics.replaceAll((_, _) -> Phase.FINISHED);
        Set<AclBinding> before = Set.copyOf(here);

        assertThat(settle().kept()).isEqualTo(before).isEqualTo(here);
    }

    @Test
    void aFenceIsToldFromADenyAndStopsTheWriters() {
        source.addAll(acls("ALLOW shop ALL TOPIC ord+", "ALLOW eve WRITE TOPIC *", "DENY eve WRITE TOPIC orders-a"));
        Set<AclBinding> ofClients = Set.copyOf(source);
        source.addAll(acls("ALLOW CN=link WRITE TOPIC *", "ALLOW CN=link WRITE TRANSACTIONAL_ID freshet-link-+"));
        Set<String> own = Fence.principalsOfLink(source, "User:");
        Map<String, Set<String>> writers = Fence.writers(source, topics.keySet(), own);
        assertThat(writers).isEqualTo(Map.of("User:shop", topics.keySet(), "User:eve", Set.of("orders-b")));

        source.addAll(Fence.of(writers));

        assertThat(Fence.writers(source, topics.keySet(), own)).isEmpty();
        assertThat(Fence.in(source, _ -> true)).isEqualTo(writers);
        assertThat(Fence.ofClients(source, "User:")).isEqualTo(ofClients);
    }

    /** From text such as {@code ALLOW bob READ TOPIC ord+}, where a plus marks a prefix. */
    static List<AclBinding> acls(String... lines) {
        return Stream.of(lines)
                .map(line -> line.split(" ", -1))
                .map(words -> new AclBinding(
                        new ResourcePattern(
                                ResourceType.valueOf(words[3]),
                                words[4].replace("+", ""),
                                words[4].endsWith("+") ? PatternType.PREFIXED : PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:" + words[1],
                                "*",
                                AclOperation.valueOf(words[2]),
                                AclPermissionType.valueOf(words[0]))))
                .toList();
    }
}
