// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.FollowStatus.Subject;
import io.freshet.link.state.Link;
import io.freshet.link.state.Links;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClientQuotasOptions;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * One round of following the source's ACLs and quotas. Quotas follow for as long as the link copies a topic. The link stores a fingerprint
 * of whatever it creates, before creating it, and changes or removes nothing else. It blocks.
 */
final class AccessRound {

    private static final int MAX_ITEMS = 10_000;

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
            findings.attempt(
                    Subject.ACL, "copy ACLs", () -> new AclRound(context, clusters, link, findings).run(source));
        }
        if (link.selection().quotas() && !copied.isEmpty()) {
            findings.attempt(Subject.QUOTA, "copy quotas", () -> followQuotas(source));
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
        Calls.await(context.broker()
                .metadata()
                .controller()
                .barrier()); // or the link would disown what it has just created
        context.broker()
                .metadata()
                .image()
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

    private static String fingerprint(Quota quota, double value) {
        return AclScopes.digest(new TreeMap<>(quota.entity().entries()), quota.key(), Double.doubleToLongBits(value));
    }
}
