// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;

/**
 * Replaces ACLs in steps, none of which allows what neither the old nor the new ACLs allow. Additions come first, because with
 * {@code allow.everyone.if.no.acl.found} a resource is open while it has no ACL.
 */
record AclChange(List<AclBinding> missing, List<AclBinding> revoked) {
    /** Permissions are revoked even if an addition fails. */
    void apply(Consumer<List<AclBinding>> create, Consumer<List<AclBinding>> delete) {
        try {
            create.accept(only(missing, AclPermissionType.DENY));
            create.accept(only(missing, AclPermissionType.ALLOW));
        } finally {
            delete.accept(only(revoked, AclPermissionType.ALLOW));
        }
        delete.accept(only(revoked, AclPermissionType.DENY));
    }

    private static List<AclBinding> only(List<AclBinding> acls, AclPermissionType type) {
        return acls.stream().filter(acl -> acl.entry().permissionType() == type).toList();
    }
}
