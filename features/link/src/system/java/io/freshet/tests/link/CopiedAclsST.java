// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cutover.Gate;
import io.freshet.link.state.Link;
import io.freshet.metadata.FreshetVersion;
import io.freshet.tests.Clients;
import io.freshet.tests.LongRun;
import io.freshet.tests.ReleasedBuild;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.cluster.Cluster;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copied ACLs end up in their original form, also with an authorizer plugin, after an upgrade, and beside another link. */
@LongRun
@Slow.Link
class CopiedAclsST {
    private static KafkaProcess source;

    @TempDir
    Path directory;

    /** Any subclass counts as a plugin. */
    public static final class Plugin extends StandardAuthorizer {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = KafkaProcess.start(directory, settings(StandardAuthorizer.class));
    }

    @AfterAll
    static void stop() {
        source.close();
    }

    @AfterEach
    void removeAcls() throws Exception {
        source.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    }

    @Test
    void withAPluginTheOriginalsReplaceTheCopiesAtTheEnd() throws Exception {
        String topic = source.createTopic("pay", 1, Map.of());
        AclBinding prefixed = read("alice", "pay", PREFIXED);
        AclBinding revoked = read("eve", "*", LITERAL);
        source.admin().createAcls(List.of(prefixed, revoked)).all().get();
        try (LinkedCluster cluster = new LinkedCluster(directory, 1, settings(Plugin.class))) {
            Admin admin = cluster.admin();
            admin.createTopics(List.of(new NewTopic("pay-own", 1, (short) 1)))
                    .all()
                    .get();
            LinkCommandLine link = link(cluster.bootstrap(), topic);
            awaitAcls(admin, read("alice", topic, LITERAL), read("eve", topic, LITERAL));
            link.succeed("delete", "--delete-topics");
            awaitAcls(admin);

            link(cluster.bootstrap(), topic);
            awaitAcls(admin, read("alice", topic, LITERAL), read("eve", topic, LITERAL));
            admin.deleteAcls(List.of(read("eve", topic, LITERAL).toFilter()))
                    .all()
                    .get();
            link.succeed("switch", "--quiet-period", "1s", "--accept", "access");

            assertThat(link.run("finish").output())
                    .contains("Nothing was finished", "User:alice also applies to pay-own");
            link.succeed("finish", "--accept", "access");
            awaitAcls(admin, prefixed);

            removeAcls();
            awaitAcls(source.admin());
            link.succeed("finish");
            link.succeed("delete");
            awaitAcls(admin, prefixed);
        }
    }

    @Test
    void aLinkOfTheLastReleaseIsConverted() throws Exception {
        String topic = source.createTopic("shop", 1, Map.of());
        AclBinding prefixed = read("alice", "shop", PREFIXED);
        AclBinding wildcard = read("bob", "*", LITERAL);
        source.admin().createAcls(List.of(prefixed, wildcard)).all().get();
        ReleasedBuild released = ReleasedBuild.last();
        try (Cluster cluster = Cluster.of(directory, 1)
                        .distribution(released.distribution())
                        .settings(settings(StandardAuthorizer.class))
                        .formattedBy(released::format)
                        .start();
                Admin admin = new Clients(cluster.bootstrap()).admin()) {
            LinkCommandLine link = link(cluster.bootstrap(), topic);
            awaitAcls(admin, read("alice", topic, LITERAL), read("bob", topic, LITERAL));

            cluster.stop(1);
            cluster.install(1, FreshetProcess.distribution());
            cluster.start(1);
            cluster.awaitReady();
            var level = new FeatureUpdate(FreshetVersion.SUPPORTED.newest(), FeatureUpdate.UpgradeType.UPGRADE);
            eventually(() -> admin.updateFeatures(Map.of("freshet.version", level), new UpdateFeaturesOptions())
                    .all()
                    .get());
            awaitAcls(admin, prefixed, wildcard);

            source.admin().deleteAcls(List.of(wildcard.toFilter())).all().get();
            awaitAcls(admin, prefixed);
            link.succeed("switch", "--quiet-period", "1s", "--accept", "access");
            link.succeed("finish");
            link.succeed("delete");
            awaitAcls(admin, prefixed);
        }
    }

    /** The links have one source, which is enough for them to share ACLs. */
    @Test
    void aLinkLeavesTheAclsThatAFinishedOneNeeds() throws Exception {
        AclBinding allow = read("eve", "hr", PREFIXED);
        AclBinding deny = new AclBinding(
                allow.pattern(), new AccessControlEntry("User:eve", "*", AclOperation.WRITE, AclPermissionType.DENY));
        AclBinding ofGroups = new AclBinding(new ResourcePattern(ResourceType.GROUP, "hr", PREFIXED), allow.entry());
        source.admin().createAcls(List.of(allow, deny, ofGroups)).all().get();
        try (LinkedCluster cluster = new LinkedCluster(directory, 1, settings(StandardAuthorizer.class))) {
            OwnLink first = OwnLink.create("hr-first", source, cluster);
            OwnLink second = OwnLink.create("hr-second", source, cluster);
            for (OwnLink link : List.of(second, first)) {
                link.add(link.topicWith(1));
            }
            for (OwnLink link : List.of(second, first)) {
                link.change(
                        "add",
                        new LinkRequests.Add(link.name(), new Link.Selection(List.of(), List.of(), true, false)));
                eventually(() -> assertThat(link.status().notes().toString()).contains("3 copied ACLs"));
                if (link.equals(second)) {
                    eventually(() -> assertThat(link.status().notes().toString())
                            .contains("DENY WRITE of User:eve on the prefix hr"));
                }
            }
            first.succeed("switch", Gate.ACCESS);
            first.succeed("finish", Gate.ACCESS);
            first.change("delete", new LinkRequests.Delete(first.name(), false, Set.of()));

            source.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            eventually(() -> assertThat(second.status().notes().toString()).contains("applies only outside the link"));
            second.succeed("switch", Gate.ACCESS);
            second.assertRejected(
                    "finish",
                    "that the source has revoked applies to hr-second",
                    "applies to the selected groups",
                    "--remove --allow-principal User:eve");
            awaitAcls(cluster.admin(), allow, deny, ofGroups);
        }
    }

    @Test
    void aFinishedLinkLeavesTheAclsOfAnotherLinksTopicToThatLink() throws Exception {
        try (LinkedCluster cluster = new LinkedCluster(directory, 1, settings(StandardAuthorizer.class))) {
            OwnLink first = OwnLink.create("ops-first", source, cluster);
            OwnLink second = OwnLink.create("ops-second", source, cluster);
            var partition = second.topicWith(1);
            first.add(first.topicWith(1));
            second.add(partition);
            AclBinding inBoth = read("bob", "ops-second", PREFIXED);
            AclBinding deny = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, partition.topic(), LITERAL),
                    new AccessControlEntry("User:eve", "*", AclOperation.READ, AclPermissionType.DENY));
            cluster.admin().createAcls(List.of(inBoth)).all().get();
            source.admin().createAcls(List.of(inBoth, deny)).all().get();
            awaitAcls(source.admin(), inBoth, deny);
            for (OwnLink link : List.of(second, first)) {
                link.change(
                        "add",
                        new LinkRequests.Add(link.name(), new Link.Selection(List.of(), List.of(), true, false)));
                eventually(() -> assertThat(link.status().notes().toString()).contains("1 copied ACLs"));
            }
            source.admin().deleteAcls(List.of(inBoth.toFilter())).all().get();
            for (OwnLink link : List.of(second, first)) {
                eventually(
                        () -> assertThat(link.status().notes().toString()).contains("applies only outside the link"));
            }
            first.succeed("switch", Gate.ACCESS);
            first.succeed("finish");

            source.admin().deleteAcls(List.of(deny.toFilter())).all().get();

            awaitAcls(cluster.admin(), inBoth);
        }
    }

    @Test
    void kafkasToolTakesOverACopiedDeny() throws Exception {
        String topic = source.createTopic("tax", 1, Map.of());
        AclBinding allow = read("eve", "tax", PREFIXED);
        AclBinding deny = new AclBinding(
                allow.pattern(), new AccessControlEntry("User:eve", "*", AclOperation.WRITE, AclPermissionType.DENY));
        source.admin().createAcls(List.of(allow, deny)).all().get();
        try (LinkedCluster cluster = new LinkedCluster(directory, 1, settings(StandardAuthorizer.class))) {
            LinkCommandLine link = link(cluster.bootstrap(), topic);
            awaitAcls(cluster.admin(), allow, deny);
            assertThat(matching(cluster.admin(), topic)).containsExactlyInAnyOrder(allow, deny);
            assertThat(matching(cluster.admin(), "tax-own")).containsExactly(allow);

            String arguments = "--bootstrap-server " + cluster.bootstrap()
                    + " --add --deny-principal User:eve --operation Write --topic tax --resource-pattern-type prefixed";
            Command.run(90, Map.of(), "kafka-acls.sh", arguments.split(" ")).requireSuccess();

            assertThat(matching(cluster.admin(), "tax-own")).contains(deny);
            link.succeed("delete", "--delete-topics");
            awaitAcls(cluster.admin(), deny);
        }
    }

    @Test
    void finishWithoutAWayBackAppliesTheLatestRevocationsOrWarns() throws Exception {
        AclBinding allow = read("eve", "lab", PREFIXED);
        AclBinding kept = read("bob", "lab", PREFIXED);
        try (LinkedCluster cluster =
                new LinkedCluster(directory.resolve("freshet"), 1, settings(StandardAuthorizer.class))) {
            LinkCommandLine link;
            String second;
            try (KafkaProcess lost =
                    KafkaProcess.start(directory.resolve("kafka"), settings(StandardAuthorizer.class))) {
                String first = lost.createTopic("lab", 1, Map.of());
                second = lost.createTopic("lab", 1, Map.of());
                lost.admin().createAcls(List.of(allow, kept)).all().get();
                link = new LinkCommandLine(cluster.bootstrap());
                link.succeed("create", "--source", lost.bootstrap());
                link.succeed("add", "--topics", "lab.*", "--acls");
                awaitAcls(cluster.admin(), allow, kept);
                link.succeed("switch", "--quiet-period", "1s", "--accept", "access");

                lost.admin().deleteAcls(List.of(allow.toFilter())).all().get();
                awaitAcls(lost.admin(), kept);

                assertThat(link.run("finish", "--topics", first, "--accept", "way-back")
                                .output())
                        .contains("The topics are finished")
                        .doesNotContain("may still grant");
                assertThat(matching(cluster.admin(), first)).containsExactly(kept);
            }

            assertThat(link.run("finish", "--topics", second, "--accept", "topics,groups,schemas,way-back")
                            .output())
                    .contains("The topics are finished", "may still grant what the source has revoked");
            awaitAcls(cluster.admin(), kept);
        }
    }

    private static Collection<AclBinding> matching(Admin admin, String topic) throws Exception {
        var pattern = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
        return admin.describeAcls(new AclBindingFilter(pattern, AccessControlEntryFilter.ANY))
                .values()
                .get();
    }

    private static Map<String, String> settings(Class<?> authorizer) {
        return Map.of("authorizer.class.name", authorizer.getName(), "super.users", "User:ANONYMOUS");
    }

    private static LinkCommandLine link(String bootstrap, String topic) {
        LinkCommandLine link = new LinkCommandLine(bootstrap);
        link.succeed("create", "--source", source.bootstrap());
        link.succeed("add", "--topics", topic, "--acls");
        return link;
    }

    private static AclBinding read(String user, String topic, PatternType type) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, type),
                new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static void awaitAcls(Admin admin, AclBinding... expected) {
        eventually(() -> assertThat(
                        admin.describeAcls(AclBindingFilter.ANY).values().get())
                .containsExactlyInAnyOrder(expected));
    }
}
