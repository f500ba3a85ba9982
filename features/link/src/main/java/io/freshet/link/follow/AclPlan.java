// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.link.access.Acls;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides which differences from the source's ACLs are applied. Operators fence the source by revoking the permissions of clients that
 * have moved, which looks like any other revocation. So what would lock a client out is reported instead of applied.
 *
 * @param kept copied ACLs that the source no longer has
 * @param withheld DENYs of the source that are not copied
 */
record AclPlan(AclChange change, List<AclBinding> kept, List<AclBinding> withheld) {
    /** What producers and consumers need. */
    static final Set<AclOperation> CLIENT_OPERATIONS =
            Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);

    /**
     * @param wanted the source's ACLs, narrowed
     * @param own those of {@code present} that the link created
     * @param isSelected whether the link still covers the resources of an ACL
     */
    static AclPlan of(
            Set<AclBinding> wanted, Set<AclBinding> present, List<AclBinding> own, Predicate<AclBinding> isSelected) {

        List<AclBinding> missing =
                wanted.stream().filter(acl -> !present.contains(acl)).toList();
        Acls arriving = new Acls(missing);
        Acls copied = new Acls(own);
        Acls here = new Acls(present);
        // A DENY that arrives together with the ALLOW that it limits is an exception to it, not a fence.
        Predicate<AclBinding> isWithheld = acl -> !Acls.isAllow(acl)
                && concernsClients(acl)
                && (limits(acl, copied) || (limits(acl, here) && !limits(acl, arriving)));

        List<AclBinding> gone =
                own.stream().filter(acl -> !wanted.contains(acl)).toList();
        Predicate<AclBinding> isNeeded = acl -> concernsClients(acl) && isSelected.test(acl);
        Acls needed = new Acls(only(gone, isNeeded));
        // Without its exceptions, a kept ALLOW would permit more than the source ever did.
        Predicate<AclBinding> isKept = acl -> Acls.isAllow(acl) ? isNeeded.test(acl) : limits(acl, needed);
        return new AclPlan(
                new AclChange(only(missing, isWithheld.negate()), only(gone, isKept.negate())),
                only(gone, isKept),
                only(missing, isWithheld));
    }

    /** The copied DENYs that reject a client. Each is an exception to a wider ALLOW, or a fence from before the first copy. */
    static List<AclBinding> possibleFences(Set<String> topics, Acls here, List<AclBinding> own) {
        return only(
                own,
                acl -> !Acls.isAllow(acl)
                        && concernsClients(acl)
                        && (acl.pattern().resourceType() == ResourceType.GROUP
                                || topics.contains(acl.pattern().name()))
                        && limits(acl, here));
    }

    private static boolean concernsClients(AclBinding acl) {
        return acl.entry().operation() == AclOperation.ALL
                || CLIENT_OPERATIONS.contains(acl.entry().operation());
    }

    private static boolean limits(AclBinding deny, Acls acls) {
        return acls.limitedBy(deny).findAny().isPresent();
    }

    static List<AclBinding> only(Collection<AclBinding> acls, Predicate<AclBinding> condition) {
        return acls.stream().filter(condition).toList();
    }
}
