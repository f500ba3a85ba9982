// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.access.Acls;
import io.freshet.link.access.OpenAccess;
import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.FollowStatus.Subject;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeAclsOptions;
import org.apache.kafka.clients.admin.DescribeClientQuotasOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One round of following the source's ACLs and quotas, for as long as the link copies a topic. The link stores a fingerprint
 * of whatever it creates, before creating it, and changes or removes nothing else. It blocks.
 */
final class AccessRound {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRound.class);
    private static final int MAX_ITEMS = 10_000;
    private static final int FINGERPRINT_BYTES = 12;
    static final String ACLS = "acls";
    private static final String QUOTAS = "quotas";

    private final LinkContext context;
    private final Clusters clusters;
    private final Link link;
    private final Findings findings;
    private final Set<String> copied = new HashSet<>();

    AccessRound(LinkContext context, Clusters clusters, Link link, Findings findings) {
        this.context = context;
        this.clusters = clusters;
        this.link = link;
        this.findings = findings;
    }

    void run(Admin source) {
        context.store().current().topicsOf(link.name()).stream()
                .filter(topic -> topic.phase().isCopied())
                .forEach(topic -> copied.add(topic.name()));
        if (link.selection().acls()) {
            findings.attempt(Subject.ACL, "copy ACLs", () -> followAcls(source));
        }
        if (link.selection().quotas() && !copied.isEmpty()) {
            findings.attempt(Subject.QUOTA, "copy quotas", () -> followQuotas(source));
        }
    }

    private void followAcls(Admin source) {
        Links seen = context.store().current();
        // Differences are reported until a topic is finished, although nothing is applied after its switch.
        Set<String> topics = seen.topicsOf(link.name()).stream()
                .filter(topic -> topic.phase() != Phase.FINISHED)
                .map(LinkedTopic::name)
                .collect(Collectors.toSet());
        Set<AclBinding> atSource = topics.isEmpty() ? Set.of() : acls(source);
        AclScope scope = new AclScope(topics, link.selection().groups(), atSource);
        Set<AclBinding> wanted = narrowed(scope, atSource);
        Set<AclBinding> present = Acls.in(latestImage());
        Set<String> created = seen.created(link.name(), ACLS);
        List<AclBinding> own = present.stream()
                .filter(acl -> created.contains(fingerprint(acl)))
                .toList();
        AclScope selected = new AclScope(topics, link.selection().groups(), own);
        AclPlan plan = AclPlan.of(
                wanted,
                present,
                own,
                acl -> !topics.isEmpty() && selected.narrow(acl).contains(acl));
        Predicate<AclBinding> isFollowed = acl -> isFollowed(acl.pattern(), seen);
        List<AclBinding> missing = withoutOpenAccess(AclPlan.only(plan.change().missing(), isFollowed));
        List<AclBinding> revoked = AclPlan.only(plan.change().revoked(), isFollowed);
        AclNotes notes = new AclNotes(findings);
        notes.differences(plan);
        if (missing.isEmpty()) {
            notes.earlyFences(
                    copied, present, own, context.sources().settings(link).likelyPrincipal());
        }
        Set<String> next = new HashSet<>();
        own.forEach(acl -> next.add(fingerprint(acl)));
        missing.forEach(acl -> next.add(fingerprint(acl)));
        if (record(seen, ACLS, next)) {
            Admin local = clusters.local();
            new AclChange(missing, revoked).apply(acls -> create(local, acls), acls -> delete(local, acls));
        }
    }

    /** At a source that requires authentication, {@code User:*} does not include anonymous clients. Here it may. */
    private List<AclBinding> withoutOpenAccess(List<AclBinding> missing) {
        OpenAccess access = OpenAccess.of(context.broker());
        if (link.allowsOpenAccess()
                || !context.sources().authenticates(link)
                || missing.stream().noneMatch(access::isOpenedBy)
                || access.warning().isPresent()) {
            return missing;
        }
        findings.problem(
                Subject.ACL,
                "",
                "ACLs that would let anonymous clients write to the source are not copied."
                        + " Require authentication on this cluster's listeners, or run freshet link update " + link
                        + " " + OpenAccess.OPTION);
        return AclPlan.only(missing, acl -> !access.isOpenedBy(acl));
    }

    /** The ACLs of a switched topic stay. Those of a topic that has left the link must not apply to a later one of its name. */
    private boolean isFollowed(ResourcePattern resource, Links seen) {
        return resource.resourceType() == ResourceType.TOPIC
                ? copied.contains(resource.name()) || seen.topic(resource.name()) == null
                : !copied.isEmpty();
    }

    /** From a lagging broker's response, the link would conclude that it no longer owns what it has just created. */
    private MetadataImage latestImage() {
        Calls.await(context.broker().metadata().controller().barrier());
        return context.broker().metadata().image();
    }

    private Set<AclBinding> narrowed(AclScope scope, Set<AclBinding> atSource) {
        Set<AclBinding> wanted = new HashSet<>();
        int changed = 0;
        for (AclBinding acl : atSource) {
            List<AclBinding> narrowed = scope.narrow(acl);
            changed += narrowed.equals(List.of(acl)) ? 0 : 1;
            wanted.addAll(narrowed);
            requireFew(wanted.size());
        }
        if (changed > 0) {
            findings.note(
                    Subject.ACL,
                    "",
                    changed + " of the source's " + atSource.size() + " ACLs were narrowed or left out, because "
                            + "only permissions on copied topics and selected groups are copied. Add others, such as those on the cluster "
                            + "and on transactional IDs, with kafka-acls.sh.");
        }
        return wanted;
    }

    private static Set<AclBinding> acls(Admin admin) {
        return new HashSet<>(Calls.await(
                admin.describeAcls(AclBindingFilter.ANY, new DescribeAclsOptions().timeoutMs(Calls.TIMEOUT_MS))
                        .values()));
    }

    private void create(Admin local, List<AclBinding> acls) {
        if (!acls.isEmpty()) {
            Calls.await(local.createAcls(acls).all());
            LOG.info("Link {} added {} ACLs", link.name(), acls.size());
        }
    }

    private void delete(Admin local, List<AclBinding> acls) {
        if (!acls.isEmpty()) {
            Calls.await(local.deleteAcls(acls.stream().map(AclBinding::toFilter).toList())
                    .all());
            LOG.info("Link {} removed {} ACLs", link.name(), acls.size());
        }
    }

    private void followQuotas(Admin source) {
        Links seen = context.store().current();
        Map<Quota, Double> wanted;
        try {
            wanted = quotas(source);
        } catch (FreshetException e) {
            if (!(e.getCause() instanceof UnsupportedVersionException)) {
                throw e;
            }
            findings.note(
                    Subject.QUOTA,
                    "",
                    "Quotas are not copied from sources before Kafka 2.6. Set them with kafka-configs.sh.");
            return;
        }
        if (wanted.keySet().removeIf(quota -> !quota.isNamed())) {
            findings.note(
                    Subject.QUOTA,
                    "",
                    "Default quotas and quotas of IP addresses are not copied, because they would also "
                            + "limit this cluster's other clients. Set them with kafka-configs.sh.");
        }
        requireFew(wanted.size());
        Map<Quota, Double> present = new HashMap<>();
        latestImage()
                .clientQuotas()
                .entities()
                .forEach((entity, image) ->
                        image.quotas().forEach((key, value) -> present.put(new Quota(entity, key), value)));
        Set<String> created = seen.created(link.name(), QUOTAS);
        Set<Quota> setHere = present.entrySet().stream()
                .filter(quota -> !created.contains(fingerprint(quota.getKey(), quota.getValue())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        if (wanted.keySet().removeIf(quota -> quota.overridesAnyOf(setHere))) {
            findings.note(
                    Subject.QUOTA,
                    "",
                    "Quotas of a user's client IDs are not copied if that user's quota was set in this cluster, "
                            + "because they would override it.");
        }
        Set<String> next = new HashSet<>();
        Map<ClientQuotaEntity, List<ClientQuotaAlteration.Op>> changes = new HashMap<>();
        Set<Quota> all = new HashSet<>(wanted.keySet());
        all.addAll(present.keySet());
        for (Quota quota : all) {
            Double here = present.get(quota);
            Double there = wanted.get(quota);
            if (setHere.contains(quota)) {
                if (there != null && !there.equals(here)) {
                    findings.note(
                            Subject.QUOTA,
                            "",
                            quota.key() + " of " + new TreeMap<>(quota.entity().entries())
                                    + " was set in this cluster, " + "so it stays " + here + "; the source has "
                                    + there);
                }
                continue;
            }
            if (here != null) {
                next.add(fingerprint(quota, here));
            }
            if (there != null) {
                next.add(fingerprint(quota, there));
            }
            if (!Objects.equals(here, there)) {
                changes.computeIfAbsent(quota.entity(), entity -> new ArrayList<>())
                        .add(new ClientQuotaAlteration.Op(quota.key(), there));
            }
        }
        if (record(seen, QUOTAS, next) && !changes.isEmpty()) {
            Calls.await(clusters.local()
                    .alterClientQuotas(changes.entrySet().stream()
                            .map(change -> new ClientQuotaAlteration(change.getKey(), change.getValue()))
                            .toList())
                    .all());
        }
    }

    private static Map<Quota, Double> quotas(Admin admin) {
        Map<Quota, Double> quotas = new HashMap<>();
        Calls.await(admin.describeClientQuotas(
                                ClientQuotaFilter.all(), new DescribeClientQuotasOptions().timeoutMs(Calls.TIMEOUT_MS))
                        .entities())
                .forEach((entity, values) -> values.forEach((key, value) -> quotas.put(new Quota(entity, key), value)));
        return quotas;
    }

    private static void requireFew(int count) {
        if (count > MAX_ITEMS) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "a link copies at most " + MAX_ITEMS + "; create them with Kafka's tools instead");
        }
    }

    /** False if another broker or a change of the link came first. */
    private boolean record(Links seen, String kind, Set<String> created) {
        return seen.link(link.name()).equals(Optional.of(link))
                && (created.equals(seen.created(link.name(), kind))
                        || Calls.await(context.store()
                                .change(seen)
                                .put(link)
                                .putCreated(link, kind, created)
                                .commit()));
    }

    static String fingerprint(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        AccessControlEntry entry = acl.entry();
        return digest(
                pattern.resourceType().code(),
                pattern.patternType().code(),
                pattern.name(),
                entry.principal(),
                entry.host(),
                entry.operation().code(),
                entry.permissionType().code());
    }

    private static String fingerprint(Quota quota, double value) {
        return digest(new TreeMap<>(quota.entity().entries()), quota.key(), Double.doubleToLongBits(value));
    }

    /** Fingerprints are stored, so their computation is part of the format. */
    private static String digest(Object... fields) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(PeerRequest.encode(fields));
            return Base64.getEncoder().encodeToString(Arrays.copyOf(hash, FINGERPRINT_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
